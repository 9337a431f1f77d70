import type { Api } from '../api/types';
import { warningText } from '../text/server';
import { plural } from '../text/t';
import { Notice } from '../ui/display';
import './events.css';

/** A file can have thousands. */
const SHOWN = 50;

export { warningText };

/** Lists what the server thinks is wrong, or probably not meant. `places` also says where, such as in which line of a file. */
export function Warnings({ warnings, places, tone = 'warn', total = warnings.length }: { warnings: Api['Warning'][]; places?: boolean; tone?: 'warn' | 'bad'; total?: number }) {
  if (warnings.length === 0) return null;
  return (
    <Notice tone={tone}>
      <ul class="events-list">
        {warnings.slice(0, SHOWN).map((warning, i) => <li key={i}>{places ? <><strong>{warning.where}:</strong> {warning.problem}</> : warningText(warning)}</li>)}
        {total > SHOWN && <li>{plural('{n} more', '{n} more', total - SHOWN)}</li>}
      </ul>
    </Notice>
  );
}
