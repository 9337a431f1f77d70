import { Zap } from 'lucide-preact';
import { Control, useControls, type Controls } from './controls';
import { count, seconds } from './numbers';
import { Spark } from './Spark';
import type { Failover, NodeState, PanelState } from './state';
import { Step } from './Step';

export function BreakStep({ state }: { state: PanelState }) {
  const { nodes, quorum } = state;
  const controls = useControls();
  const up = nodes.filter((node) => node.state === 'up');
  const newest = Math.max(...nodes.map(({ applied }) => applied));
  const kill = <Control of={controls} path="nodes/leader/stop" kind="danger" disabled={!quorum || !up.some(({ leads }) => leads)}><Zap size={14} aria-hidden /> Kill the leader</Control>;
  return (
    <Step number={2} title="Break it" controls={controls} actions={kill}>
      <div role="status"><Outcome state={state} /></div>
      <ul class="engine-nodes">
        {nodes.map((node, i) => <Node key={node.id} node={node} series={i + 1} behind={newest - node.applied} isLast={up.length === 1} controls={controls} />)}
      </ul>
      <Spark kind="behind" title="Log entries behind" lines={nodes.map(({ id }, i) => ({ label: id, of: (sample) => sample.behind[i] }))} />
    </Step>
  );
}

function Outcome({ state: { quorum, failover, nodes } }: { state: PanelState }) {
  if (!quorum) return <p class="engine-notice bad"><b>Two of three nodes are down.</b> Sales stop rather than risk selling a seat twice. Bring a node back.</p>;
  const leader = nodes.find(({ leads }) => leads);
  if (!failover) return <p class="engine-story">Stop the leader in the middle of the sale, without warning.</p>;
  return <p class="engine-story"><span class="engine-lost">Lost the leader, {failover.node}.</span> <Succession failover={failover} leader={leader?.id} /></p>;
}

/** Says who has led since a leader was lost. The leadership may return to that node at any time. */
function Succession({ failover, leader }: { failover: Failover; leader?: string }) {
  const leadsAgain = leader === failover.node;
  if (failover.seconds !== null && leadsAgain) return <>After a failover of {seconds(failover.seconds)}, it leads again.</>;
  if (failover.seconds !== null) return <b>Another took over in {seconds(failover.seconds)}.</b>;
  if (failover.leader) return <>It was back before another took over.</>;
  if (leadsAgain) return <>It is back…</>;
  return leader ? <>Now {leader} takes over…</> : <>No node leads yet…</>;
}

const DOWN = { stopped: 'Stopped', cut_off: 'Cut off', starting: 'Starting' };

interface NodeProps {
  node: NodeState;
  /** The number of its line in the plot. */
  series: number;
  behind: number;
  /** Whether only one node is up. That node serves the page. */
  isLast: boolean;
  controls: Controls;
}

function Node({ node: { id, state, leads, applied }, series, behind, isLast, controls }: NodeProps) {
  const isUp = state === 'up';
  // Stop and Bring back are one button, which so keeps the focus.
  const first = isUp ? { path: 'stop', text: 'Stop', disabled: isLast } : { path: 'restore', text: 'Bring back', disabled: state === 'starting' };
  return (
    <li class="engine-node" data-state={isUp && leads ? 'leader' : state}>
      <p>
        <b class={`engine-key series-${series}`}>{id}</b>
        <span class="engine-role">{isUp ? (leads ? 'Leader' : 'Follower') : DOWN[state]}</span>
      </p>
      <p class="engine-applied">{isUp || behind === 0 ? `applied ${count(applied)}` : `${count(behind)} behind`}</p>
      <p>
        <Control of={controls} path={`nodes/${id}/${first.path}`} label={`${first.text} ${id}`} disabled={first.disabled}>{first.text}</Control>
        {isUp && <Control of={controls} path={`nodes/${id}/cut`} label={`Cut off ${id}`} disabled={isLast}>Cut off</Control>}
      </p>
    </li>
  );
}
