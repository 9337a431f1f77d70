// STUB: its owner replaces this file. It opens a stored chart, or else an empty one.
import type { ComponentChildren } from 'preact';
import { UsherError, type Client } from '../api/client';
import { useLoad } from '../api/load';
import { Loaded } from '../ui/Loaded';
import { Editor } from './editor';
import { fromChart } from './model/chart';
import { emptyDesign, type Design } from './model/design';
import { Workspace } from './Workspace';

export interface DesignerProps {
  client: Client;
  chartId: string;
  /** The URL of the client's server, unless that is the page's own. The browser keeps unsaved work by server and chart. */
  server?: string;
  /** Returns what a chart begins with that has neither a draft nor a version. By default it is empty. */
  start?: () => Design | Promise<Design>;
  /** Shown first in the top bar, such as a link back. */
  leading?: ComponentChildren;
  onPublished?: (published: { chart_id: string; sha256: string }) => void;
}

export function Designer({ client, chartId, start = () => emptyDesign(chartId) }: DesignerProps) {
  const load = useLoad(async (signal) => {
    try {
      return new Editor(fromChart(await client.call('GET', '/v1/charts/{chart_id}', { path: { chart_id: chartId }, signal }) as never));
    } catch (error) {
      if (error instanceof UsherError && error.status === 404) return new Editor(await start());
      throw error;
    }
  }, [chartId]);
  return <Loaded load={load}>{(editor) => <Workspace editor={editor} heading={<h1>{chartId}</h1>} />}</Loaded>;
}
