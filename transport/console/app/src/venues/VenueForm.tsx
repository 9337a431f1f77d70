import { useRef, useState } from 'preact/hooks';
import { call } from '../api/client';
import { t } from '../text/t';
import { Card, Details, Form, InputError, SelectField, TextField, toast, useEdits } from '../ui';
import { unusedId } from './create';
import { listVenues, remember, type Profile } from './known';
import { LogoField, type LogoChange } from './LogoField';
import { meantBy, tidy } from './naming';

/** Those in which Usher writes mail. */
const LANGUAGES_OF_MAIL = ['en', 'de', 'es', 'fr', 'ar'];

function languageName(tag: string): string {
  try {
    return new Intl.DisplayNames(document.documentElement.lang, { type: 'language' }).of(tag) ?? tag;
  } catch {
    return tag; // the API accepts tags that the browser does not
  }
}

/** People leave out the scheme, as their browsers do. */
const asLink = (text = '') => text.trim().replace(/^(?=[\p{L}\d-]+\.)/u, 'https://') || undefined;

async function idForNew(name: string, typedId: string): Promise<string> {
  const venues = await listVenues(undefined, 'linearizable');
  if (venues.some(({ venue_id }) => venue_id.toLowerCase() === typedId.toLowerCase())) throw new InputError('venue_id', t('Another venue has this short name.'));
  if (!typedId && meantBy(name, venues).length > 0) throw new InputError('name', t('There is already a venue with this name. If this is another one, give it a short name.'));
  return typedId || unusedId(name, venues);
}

/** Edits a venue's profile, or creates a venue if its id is empty. */
export function VenueForm({ venue, onSaved }: { venue: Profile; onSaved: (venueId: string) => void }) {
  const [value, setValue] = useState(venue);
  const [logo, setLogo] = useState<LogoChange>();
  /** A retry must not create a second venue. */
  const chosen = useRef<{ typed: string; id: string }>(undefined);
  const isNew = !venue.venue_id;
  useEdits(logo === null && Boolean(venue.logo_sha256));
  const field = (name: keyof Profile) => ({ name, value: value[name] ?? '', onChange: (text: string) => setValue({ ...value, [name]: text }) });

  async function save() {
    const picture = await logo?.catch(() => Promise.reject(new InputError('logo', t('Choose another logo, or remove it.'))));
    const name = tidy(value.name ?? '');
    if (chosen.current?.typed !== value.venue_id) chosen.current = { typed: value.venue_id, id: venue.venue_id || await idForNew(name, value.venue_id) };
    const path = { venue_id: chosen.current.id };
    const { address, contact_email, language } = value;
    const body = { name, address, contact_email, language, terms_url: asLink(value.terms_url), privacy_url: asLink(value.privacy_url) };
    remember([await call('PUT', '/v1/venues/{venue_id}', { path, body })]);
    if (picture) await call('PUT', '/v1/venues/{venue_id}/logo', { path, headers: { 'Content-Type': picture.type }, body: new Uint8Array(await picture.arrayBuffer()) });
    else if (logo === null) await call('DELETE', '/v1/venues/{venue_id}/logo', { path });
    setLogo((latest) => (latest === logo ? undefined : latest));
    toast(t('The venue is saved.'));
    onSaved(path.venue_id);
  }
  return (
    <Form submit={isNew ? t('Create venue') : t('Save venue')} onSubmit={save}>
      <div class="columns">
        <Card title={t('On tickets, pages and mail')}>
          <TextField label={t('Name')} required format="filled" maxLength={120} {...field('name')} />
          <TextField label={t('Address')} rows={3} maxLength={500} {...field('address')} />
          <LogoField venue={venue} value={logo} onChange={setLogo} />
          {isNew
            ? <TextField label={t('Short name')} placeholder={t('Made from the name')} hint={t('For links and programs, without spaces. It cannot be changed later.')} format="id" maxLength={64} {...field('venue_id')} />
            : <Details items={[[t('Short name'), venue.venue_id]]} />}
        </Card>
        <Card title={t('For buyers')}>
          <TextField label={t('Contact e-mail')} inputMode="email" hint={t('It is public, and buyers’ replies go to it.')} maxLength={254} {...field('contact_email')} />
          <TextField label={t('Link to your terms')} inputMode="url" hint={t('An event gets it when you begin to sell it to guests.')} placeholder="https://" maxLength={512} {...field('terms_url')} />
          <TextField label={t('Link to your privacy notice')} inputMode="url" placeholder="https://" maxLength={512} {...field('privacy_url')} />
          <SelectField
            label={t('Language')} hint={t('Of mail to buyers whose language is unknown, as at the counter.')} {...field('language')} value={value.language ?? 'en'}
            options={[...new Set([...LANGUAGES_OF_MAIL, venue.language ?? 'en'])].map((tag) => [tag, languageName(tag)])}
          />
        </Card>
      </div>
    </Form>
  );
}
