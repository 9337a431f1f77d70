import { SquareDashed } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { toChart } from '../designer/model/chart';
import { startFrom, templates } from '../designer/templates/templates';
import { designPath } from '../shell/paths';
import { t } from '../text/t';
import { Card, Form, Page, TextField } from '../ui';
import { createUnder, idFor, ShortNameField } from './ShortName';
import { createDraft } from './stored';
import { Thumbnail } from './Thumbnail';

/** The page "Draw a chart". It stores the first draft, which reserves the id, and then opens the designer. */
export function NewChart() {
  const [, navigate] = useLocation();
  const [name, setName] = useState('');
  const [typedId, setTypedId] = useState<string>();
  const [template, setTemplate] = useState('');
  const chartId = typedId ?? (name && idFor(name));

  async function create() {
    await createUnder(chartId, () => createDraft(chartId, startFrom(template, name.trim())));
    navigate(designPath(chartId), { replace: true });
  }
  const choices = [{ id: '', name: t('Empty'), hint: t('Draw it yourself, or trace a picture of your plan.') }, ...templates()];
  return (
    <Page title={t('Draw a chart')}>
      <Form submit={t('Start drawing')} onSubmit={create}>
        <Card title={t('Your venue')}>
          <div class="fields">
            <TextField label={t('Name')} name="name" required autoFocus format="filled" maxLength={128} value={name} onChange={setName} />
            <ShortNameField value={chartId} onChange={setTypedId} />
          </div>
        </Card>
        <fieldset>
          <legend>{t('Start from')}</legend>
          <div class="chart-tiles templates">
            {choices.map(({ id, name: label, hint }) => (
              <label key={id} class="chart-tile">
                {id ? <Thumbnail subject={{ key: `template ${id}`, load: () => toChart(startFrom(id, '')) }} /> : <Thumbnail icon={SquareDashed} />}
                <span class="check"><input type="radio" name="template" checked={id === template} onChange={() => setTemplate(id)} /><strong>{label}</strong></span>
                <small>{hint}</small>
              </label>
            ))}
          </div>
        </fieldset>
      </Form>
    </Page>
  );
}
