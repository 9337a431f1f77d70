import { CircleCheck, CircleHelp, RefreshCw, TriangleAlert } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { EventName } from '../shell/names';
import { eventPath } from '../shell/paths';
import { inStaffWords } from '../text/server';
import { plural, t } from '../text/t';
import { Button, Card, Details, Loaded, Notice } from '../ui';

const ICONS = { open: TriangleAlert, unknown: CircleHelp, done: CircleCheck };

/** Shows the findings of `usher doctor`, which checks whether this node is ready for the public. */
export function Checks() {
  const load = useLoad((signal) => call('GET', '/v1/admin/doctor', { signal }), []);
  return (
    <Loaded load={load}>
      {({ fit, findings }) => {
        const required = findings.filter((finding) => finding.state === 'open' && finding.required);
        const inState = (state: Api['Finding']['state']) => findings.filter((finding) => finding.state === state && !required.includes(finding));
        return (
          <>
            <Notice tone={fit ? 'good' : 'warn'} action={<Button icon={RefreshCw} busy={load.loading} onClick={load.reload}>{t('Check again')}</Button>}>
              {fit ? t('This node is ready for the public.') : plural('Fix {n} finding before the public reaches this node.', 'Fix {n} findings before the public reaches this node.', required.length)}
            </Notice>
            <Findings title={t('Required')} findings={required} />
            <Findings title={t('Recommended')} findings={inState('open')} />
            <Findings title={t('Check these yourself')} findings={inState('unknown')} />
            <Findings title={t('Passed')} findings={inState('done')} />
          </>
        );
      }}
    </Loaded>
  );
}

/** Rewords a finding for staff. A flag such as --some-flag becomes “some flag”. */
const findingText = ({ text }: Api['Finding']) => inStaffWords(text.replace(/--([a-z][a-z-]*)/g, (_, flag: string) => `“${flag.replaceAll('-', ' ')}”`));

/** A finding that ends with a list of events' ids gets their names, as links. */
function FindingText({ finding }: { finding: Api['Finding'] }) {
  const [, text, list] = /^(.*:) ((?:[\w.-]+:\d{4}-[\d:_-]+(?:~[\w.-]+)?(?:, )?)+(?:\d+ more)?)\.$/.exec(finding.text) ?? [];
  if (!list) return <p>{findingText(finding)}</p>;
  return (
    <>
      <p>{findingText({ ...finding, text })}</p>
      {list.split(', ').map((id) => <p key={id}>{id.includes(':') ? <Link href={eventPath(id)}><EventName id={id} /></Link> : id}</p>)}
    </>
  );
}

function Findings({ title, findings }: { title: string; findings: Api['Finding'][] }) {
  if (findings.length === 0) return null;
  return (
    <Card title={title}>
      <ul class="operations-findings">
        {findings.map((finding, i) => {
          const Icon = ICONS[finding.state];
          return (
            <li key={i} data-state={finding.state} data-required={Boolean(finding.required)}>
              <Icon size={18} aria-hidden />
              <div>
                <FindingText finding={finding} />
                <Details items={[[t('Finding'), findingText(finding) !== finding.text && finding.text], [t('What to do'), finding.do]]} />
              </div>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
