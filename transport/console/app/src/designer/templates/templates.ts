// What a new chart can start from. Names are in the user's language, and every call gives new ids.
import { t } from '../../text/t';
import { emptyDesign, type Design } from '../model/design';
import { arena } from './arena';
import { cinema } from './cinema';
import { club } from './club';
import { gala } from './gala';
import { theatre } from './theatre';

export interface Template {
  /** The value of the element's attribute `template`. */
  id: string;
  name: string;
  hint: string;
  build(name: string): Design;
}

export const templates = (): Template[] => [
  { id: 'theatre', name: t('Theatre'), hint: t('Curved stalls, a balcony and boxes.'), build: theatre },
  { id: 'cinema', name: t('Cinema'), hint: t('A screen, two aisles and recliners.'), build: cinema },
  { id: 'arena', name: t('Arena'), hint: t('Two tiers around a standing floor.'), build: arena },
  { id: 'gala', name: t('Gala tables'), hint: t('Round tables and a dance floor.'), build: gala },
  { id: 'club', name: t('Club'), hint: t('Standing room, lounge tables and a bar.'), build: club },
];

/** Returns a template's design, or an empty one if there is no template with this id. */
export function startFrom(id: string, name: string): Design {
  return (templates().find((template) => template.id === id)?.build ?? emptyDesign)(name);
}
