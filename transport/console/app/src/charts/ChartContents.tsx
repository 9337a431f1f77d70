import type { Api } from '../api/types';
import { Warnings } from '../events/Warnings';
import { ChartView } from '../map/StaffMap';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Card, Stat, Table } from '../ui';
import { inWords } from './places';

/** What a file holds, to be checked against the venue. */
export function ChartContents({ report: { chart, contents, warnings } }: { report: Api['ChartReport'] }) {
  const standing = contents.areas.reduce((sum, area) => sum + area.capacity, 0);
  return (
    <>
      <dl class="stats">
        <Stat label={t('Seats')} value={formatNumber(contents.seats)} />
        <Stat label={t('Standing places')} value={formatNumber(standing)} />
        <Stat label={t('Rows')} value={formatNumber(contents.rows)} />
        <Stat label={t('Wheelchair places')} value={formatNumber(contents.accessible)} />
      </dl>
      <Warnings warnings={warnings.map(inWords)} places />
      <ChartView chart={chart} height="24rem" />
      <div class="columns">
        <Card title={t('Categories')}>
          <Table
            label={t('Seats by category')} rows={contents.categories} rowKey={(category) => category.name}
            columns={[
              { title: t('Category'), cell: (category) => category.name },
              { title: t('Seats'), end: true, cell: (category) => formatNumber(category.seats) },
              { title: t('Standing'), end: true, cell: (category) => formatNumber(category.standing) },
            ]}
          />
        </Card>
        {contents.sections.length > 0 && (
          <Card title={t('Sections')}>
            <Table
              label={t('Seats by section')} rows={contents.sections} rowKey={(section) => section.name}
              columns={[
                { title: t('Section'), cell: (section) => section.name },
                { title: t('Rows'), end: true, cell: (section) => formatNumber(section.rows) },
                { title: t('Seats'), end: true, cell: (section) => formatNumber(section.seats) },
              ]}
            />
          </Card>
        )}
      </div>
    </>
  );
}
