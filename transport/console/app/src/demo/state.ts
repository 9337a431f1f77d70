// What the demo reports. cmd/usher/internal/tools/demo/panel_state.go has the same types, and says what each field means.

export interface PanelState {
  event_id: string;
  seats: { total: number; sold: number; held: number };
  quorum: boolean;
  nodes: NodeState[];
  samples: Sample[] | null;
  rush: Rush | null;
  earlier: Rush[] | null;
  failover: Failover | null;
  audit: Audit | null;
}

export interface NodeState {
  id: string;
  state: 'up' | 'stopped' | 'starting' | 'cut_off';
  leads: boolean;
  applied: number;
}

export interface Sample {
  at: number;
  granted: number;
  refused: number;
  p50_ms: number | null;
  p99_ms: number | null;
  in_line: number;
  inside: number;
  behind: number[];
}

export interface Rush {
  waiting_room: boolean;
  phase: 'lobby' | 'selling' | 'sold_out' | 'failed';
  problem?: string;
  paused: boolean;
  people: number;
  full_crowd: number;
  seconds: number;
  claims_granted: number;
  claims_refused: number;
  p50_ms: number;
  p99_ms: number;
}

export interface Failover {
  node: string;
  at: number;
  leader: string;
  seconds: number | null;
}

export interface Audit {
  at: number;
  sales: number;
  seats: number;
  sold_twice: number;
  sales_lost: number;
  digests_agree: boolean;
  digest_index: number;
  replicas: { node: string; checked: boolean; sales_lost: number; digest: string }[];
  planted: boolean;
}

export const isRunning = (rush: Rush | null) => rush?.phase === 'lobby' || rush?.phase === 'selling';
