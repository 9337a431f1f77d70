import { useEffect, useState } from 'preact/hooks';
import { useLoad } from '../api/load';
import { t } from '../text/t';
import { Button, FileField, Problem } from '../ui';
import type { Profile } from './known';
import { loadLogo, logoOf } from './logo';

/** A new logo, which may still be being scaled; null to remove the logo; undefined to keep it. */
export type LogoChange = Promise<Blob> | null | undefined;

export function LogoField({ venue, value, onChange }: { venue: Profile; value: LogoChange; onChange: (change: LogoChange) => void }) {
  const [changes, setChanges] = useState(0);
  const [removals, setRemovals] = useState(0);
  const chosen = useLoad(async () => (value ? URL.createObjectURL(await value) : ''), [changes]);
  const saved = useLoad(() => loadLogo(venue), [venue.logo_sha256]);
  useEffect(() => () => URL.revokeObjectURL(chosen.value ?? ''), [chosen.value]);
  const { value: url, error } = value === undefined ? saved : chosen;

  function change(next: LogoChange) {
    next?.catch(() => {}); // it is shown below
    onChange(next);
    setChanges(changes + 1);
    if (next === null) setRemovals(removals + 1); // empties the file field
  }
  return (
    <>
      <FileField key={removals} label={t('Logo')} name="logo" accept="image/*" hint={t('Any picture. It is scaled down, and shown on white.')} onChange={(file) => change(file && logoOf(file))} />
      {Boolean(error) && <Problem error={error} />}
      {Boolean(url || error) && (
        <div class="row">
          {url && <img class="venues-logo" src={url} alt={t('The venue’s logo')} />}
          <Button onClick={() => change(null)}>{t('Remove the logo')}</Button>
        </div>
      )}
    </>
  );
}
