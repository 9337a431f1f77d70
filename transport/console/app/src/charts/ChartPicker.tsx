import { call } from '../api/client';
import type { Api } from '../api/types';
import { Picker, type PickerProps } from '../events/Picker';
import { chartName, sizeText } from './lists';

type Choice = Pick<Api['ListedChart'], 'chart_id' | 'sha256'> & Partial<Api['ListedChart']>;

/** Chooses one of the caller's charts. */
export function ChartPicker(picker: PickerProps<Choice>) {
  return (
    <Picker<Choice>
      {...picker}
      search={async (q, signal) => (await call('GET', '/v1/charts', { query: { q, limit: 30 }, signal })).items}
      text={chartName}
      option={(chart) => [chartName(chart), [chart.name && chart.chart_id, sizeText(chart)].filter(Boolean).join(' · ')]}
    />
  );
}
