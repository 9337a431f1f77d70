import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime, formatNumber } from '../text/format';
import { t } from '../text/t';
import { Badge, Card, Loaded, Notice, Stat, Table } from '../ui';

type Node = Api['NodeView'];
type Group = Api['GroupView'];

export function Cluster() {
  const load = useLoad((signal) => call('GET', '/v1/admin/cluster', { signal }), [], { every: 3000 });
  return <Loaded load={load}>{(cluster) => <Status cluster={cluster} />}</Loaded>;
}

function Status({ cluster }: { cluster: Api['ClusterView'] }) {
  const nodes = cluster.nodes.filter((node) => node.state !== 'removed');
  const gateways = nodes.flatMap((node) => (node.gateways ?? []).map((gateway) => ({ ...gateway, node: node.node_id })));
  const share = (good: number, all: number) => ({ value: t('{good} of {all}', { good, all }), tone: good < all ? ('bad' as const) : undefined });
  return (
    <>
      {cluster.problem && <Notice tone="warn">{cluster.problem}</Notice>}
      {nodes.flatMap((node) => (node.warnings ?? []).map((warning) => <Notice key={node.node_id + warning} tone="warn">{node.node_id}: {warning}</Notice>))}
      <dl class="stats">
        <Stat label={t('Nodes ready')} {...share(nodes.filter((node) => node.health === 'ready').length, nodes.length)} />
        <Stat label={t('Groups with a quorum')} {...share(cluster.groups.filter((group) => group.quorum).length, cluster.groups.length)} />
        <Stat label={t('Gateways')} value={formatNumber(gateways.length)} />
        <Stat label={t('Cluster version')} value={cluster.version || nodes[0]?.version /* a single node records none */} note={t('As seen by {node}', { node: cluster.seen_by })} />
      </dl>
      <Card title={t('Nodes')}>
        <Table
          label={t('Nodes')}
          rows={nodes}
          rowKey={(node) => node.node_id}
          columns={[
            { title: t('Node'), cell: (node) => node.node_id },
            { title: t('Health'), cell: (node) => <Health node={node} /> },
            { title: t('Address'), minor: true, cell: (node) => node.api || node.raft_addr },
            { title: t('Zone'), minor: true, cell: (node) => node.zone },
            { title: t('Version'), end: true, minor: true, cell: (node) => node.version },
            { title: t('Leads'), end: true, cell: (node) => node.leads },
            { title: t('Votes'), end: true, minor: true, cell: (node) => (node.read_replica ? t('Read replica') : node.votes) },
            { title: t('Free disk'), end: true, cell: ({ disk }) => disk && disk.total_bytes > 0 && t('{size} GB', { size: formatNumber(disk.free_bytes / 1e9, 1) }) },
          ]}
        />
      </Card>
      <Card title={t('Groups')}>
        <Table
          label={t('Groups')}
          rows={cluster.groups}
          rowKey={(group) => group.group}
          columns={[
            { title: t('Group'), cell: (group) => (group.group === 0 ? t('Directory') : group.group) },
            { title: t('State'), cell: (group) => <GroupState group={group} /> },
            { title: t('Leader'), cell: (group) => group.leader },
            { title: t('Voters'), minor: true, cell: (group) => group.voters.join(', ') },
            { title: t('Committed entries'), end: true, minor: true, cell: (group) => formatNumber(group.commit) },
            { title: t('Largest lag'), end: true, cell: (group) => formatNumber(Math.max(0, ...Object.values(group.lag))) },
          ]}
        />
      </Card>
      {gateways.length > 0 && (
        <Card title={t('Gateways')}>
          <Table
            label={t('Gateways')}
            rows={gateways}
            rowKey={(gateway, i) => `${gateway.address} ${i}`}
            columns={[
              { title: t('Address'), cell: (gateway) => gateway.address },
              { title: t('Key'), cell: (gateway) => gateway.key_name },
              { title: t('Node'), cell: (gateway) => gateway.node },
              { title: t('Connected since'), minor: true, cell: (gateway) => formatDateTime(gateway.since) },
            ]}
          />
        </Card>
      )}
    </>
  );
}

function Health({ node }: { node: Node }) {
  if (node.health === 'silent') return <Badge tone="bad">{t('Unreachable')}</Badge>;
  if (node.health !== 'ready') return <><Badge tone="warn">{t('Not ready')}</Badge> {node.health}</>;
  return node.state === 'draining' ? <Badge tone="info">{t('Draining')}</Badge> : <Badge tone="good">{t('Ready')}</Badge>;
}

function GroupState({ group }: { group: Group }) {
  const [panic] = Object.values(group.panics ?? {});
  if (panic) return <><Badge tone="bad">{t('Halted')}</Badge> {panic.cause}</>;
  if (!group.quorum) return <Badge tone="bad">{t('No quorum')}</Badge>;
  if (group.wanted) return <Badge tone="info">{t('Moving')}</Badge>;
  return <Badge tone="good">{group.selling ? t('Selling') : t('Ready')}</Badge>;
}
