import { ShieldCheck } from 'lucide-preact';
import { Control, useControls } from './controls';
import { count } from './numbers';
import type { Audit, PanelState } from './state';
import { Step } from './Step';

export function CheckStep({ state: { rush, quorum, audit } }: { state: PanelState }) {
  const controls = useControls();
  const disabled = !rush || rush.phase === 'lobby' || !quorum;
  const actions = (
    <>
      {audit && !audit.planted && <Control of={controls} path="plant" kind="link" disabled={disabled}>Plant false sales</Control>}
      <Control of={controls} path="audit" disabled={disabled}><ShieldCheck size={14} aria-hidden /> {controls.pending ? 'Checking…' : 'Check now'}</Control>
    </>
  );
  return (
    <Step number={3} title="Check it" controls={controls} actions={actions}>
      <div class="engine-audit" role="status">
        <p class="engine-story"><Story audit={audit} /></p>
        <ul class="engine-verdicts">
          <Verdict value={audit && count(audit.sold_twice)} good={audit?.sold_twice === 0} label={audit?.sold_twice === 1 ? 'seat sold twice' : 'seats sold twice'} />
          <Verdict value={audit && count(audit.sales_lost)} good={audit?.sales_lost === 0} label={audit?.sales_lost === 1 ? 'sale lost' : 'sales lost'} />
          <Verdict value={audit && (audit.digests_agree ? 'Equal' : 'Unequal')} good={audit?.digests_agree} label="replica digests" />
        </ul>
      </div>
      {audit && <Digests audit={audit} />}
    </Step>
  );
}

function Story({ audit }: { audit: Audit | null }) {
  if (!audit) return <>The buyers note every sale. Compare that with each replica.</>;
  if (audit.planted) return <>You planted a double sale and a lost one in the buyers’ record.</>;
  return <>Compared the buyers’ <b>{count(audit.sales)} sales</b> with {audit.replicas.filter(({ checked }) => checked).length} replicas.</>;
}

function Verdict({ value, good, label }: { value: string | null; good?: boolean; label: string }) {
  return <li class={value === null ? undefined : good ? 'good' : 'bad'}><b>{value ?? '?'}</b> {label}</li>;
}

function Digests({ audit }: { audit: Audit }) {
  return (
    <ul class="engine-digests" aria-label={`Digests at log entry ${count(audit.digest_index)}`}>
      {audit.replicas.map(({ node, checked, digest }) => (
        <li key={node} title={checked ? `${digest} at log entry ${count(audit.digest_index)}` : undefined}>{node} {checked ? <code>{digest.slice(0, 8)}</code> : 'was down'}</li>
      ))}
    </ul>
  );
}
