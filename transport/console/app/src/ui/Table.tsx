import type { ComponentChildren, Key } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Pages } from '../api/load';
import { Loaded } from './Loaded';
import { useVisibleRows } from './virtual';
import './table.css';

export interface Column<T> {
  title: string;
  cell: (row: T) => ComponentChildren;
  /** Aligned at the end, as for numbers and buttons. */
  end?: boolean;
  /** Left out on a phone. */
  minor?: boolean;
  /** The content of the last line, such as a sum. */
  total?: ComponentChildren;
}

interface Props<T> {
  /** Names the table for screen readers. */
  label: string;
  columns: Column<T>[];
  rows: T[];
  rowKey: (row: T, index: number) => Key;
  /** Shown in place of a table without rows. */
  empty?: ComponentChildren;
  /** Called when the last rows come into sight. */
  onEnd?: () => void;
}

/** A table. Of a long one, only the rows in sight are rendered. To make a row lead somewhere, put a link into its first cell. */
export function Table<T>({ label, columns, rows, rowKey, empty, onEnd }: Props<T>) {
  const scroller = useRef<HTMLDivElement>(null);
  const { first, end, above, below, measure } = useVisibleRows(scroller, rows.length);
  useEffect(() => void (end === rows.length && onEnd?.()), [end, rows.length, onEnd]);
  if (rows.length === 0 && empty) return <>{empty}</>;

  const classOf = (column: Column<T>) => [column.end && 'end', column.minor && 'minor'].filter(Boolean).join(' ') || undefined;
  const gap = (height: number) => height > 0 && <tr aria-hidden class="gap"><td style={{ height: `${height}px` }} /></tr>;
  const hasTotal = columns.some((column) => column.total !== undefined);
  return (
    <div ref={scroller} class="table" tabIndex={0} role="group" aria-label={label}>
      <table aria-label={label} aria-rowcount={rows.length + (hasTotal ? 2 : 1)}>
        <thead>
          <tr aria-rowindex={1}>{columns.map((column, i) => <th key={i} scope="col" class={classOf(column)}>{column.title}</th>)}</tr>
        </thead>
        <tbody>
          {gap(above)}
          {rows.slice(first, end).map((row, i) => (
            <tr key={rowKey(row, first + i)} ref={measure} data-index={first + i} aria-rowindex={first + i + 2}>
              {columns.map((column, j) => <td key={j} class={classOf(column)}>{column.cell(row)}</td>)}
            </tr>
          ))}
          {gap(below)}
        </tbody>
        {hasTotal && (
          <tfoot>
            <tr aria-rowindex={rows.length + 2}>{columns.map((column, i) => <td key={i} class={classOf(column)}>{column.total}</td>)}</tr>
          </tfoot>
        )}
      </table>
    </div>
  );
}

/** A table of a list that the server pages. It loads the next page when the person scrolls near the end. */
export function PagedTable<T>({ pages, ...table }: Omit<Props<T>, 'rows' | 'onEnd'> & { pages: Pages<T> }) {
  return <Loaded load={pages}>{({ items, next }) => <Table {...table} rows={items} empty={next ? undefined : table.empty} onEnd={pages.more} />}</Loaded>;
}
