import { useState } from 'preact/hooks';
import { t } from '../text/t';
import { CheckField, InputError, Loaded, SearchField } from '../ui';
import { useVenues } from './known';
import { folded } from './naming';
import './venues.css';

/** The venues of a key, a link or a member of staff. */
export type Scope = 'all' | string[];

/** Returns a scope for the API. There, no venues mean all, which must not follow from ticking none. */
export function venuesOf(scope: Scope): string[] {
  if (scope.length === 0) throw new InputError('venues', t('Choose at least one venue, or all.'));
  return scope === 'all' ? [] : scope;
}

const SEARCH_FROM = 10;

export function ScopeField({ value, onChange }: { value: Scope; onChange: (scope: Scope) => void }) {
  const load = useVenues();
  const [search, setSearch] = useState('');
  const [first] = useState(value === 'all' ? [] : value);

  function choices(listed: [string, string][], chosen: string[]) {
    const all = [...listed, ...first.filter((id) => !listed.some(([other]) => other === id)).map((id) => [id, id])];
    return (
      <>
        {all.length >= SEARCH_FROM && <SearchField label={t('Search venues')} value={search} onChange={setSearch} onKeyDown={(e) => e.key === 'Enter' && e.preventDefault()} />}
        <div class="venues-choices">
          {all.filter(([id, label]) => chosen.includes(id) || folded(label).includes(folded(search))).map(([id, label]) => (
            <CheckField key={id} label={label} value={chosen.includes(id)} onChange={(on) => onChange(on ? [...chosen, id] : chosen.filter((other) => other !== id))} />
          ))}
        </div>
        <small class="muted">{t('If a venue is missing, create it under Venues first.')}</small>
      </>
    );
  }
  return (
    <fieldset class="venues-scope">
      <legend>{t('Venues')}</legend>
      <CheckField label={t('All venues')} value={value === 'all'} onChange={(on) => onChange(on ? 'all' : first)} />
      {value !== 'all' && <Loaded load={load}>{(listed) => choices(listed, value)}</Loaded>}
    </fieldset>
  );
}
