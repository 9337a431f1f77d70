// Every screen, with the permission that it needs. What a person may not use is neither listed nor routed to.
import { Boxes, CalendarDays, ChartColumn, Landmark, LayoutGrid, ReceiptText, ScanLine, Wallet, Wrench, type LucideIcon } from 'lucide-preact';
import type { ComponentType } from 'preact';
import type { Api } from '../api/types';
import { Charts } from '../charts/Charts';
import { Counter } from '../counter/Counter';
import { Till } from '../counter/Till';
import { Door } from '../door/Door';
import { Events } from '../events/Events';
import { Overview } from '../events/Overview';
import { Prices } from '../events/Prices';
import { isStandalone } from '../events/room';
import { Settings } from '../events/Settings';
import { LiveMap } from '../map/LiveMap';
import { OnSale } from '../onsale/OnSale';
import { Operations } from '../operations/Operations';
import { EventOrders } from '../orders/EventOrders';
import { Orders } from '../orders/Orders';
import { EventReport } from '../reports/EventReport';
import { Reports } from '../reports/Reports';
import { Series } from '../series/Series';
import { hasWholeVenues, may, type Permission } from '../session/caller';
import { Stocks } from '../stocks/Stocks';
import { t } from '../text/t';
import { Venues } from '../venues/Venues';

/** An entry of the main navigation. Its screen gets every address that begins with `path`, and routes those below it itself. */
interface Section {
  path: string;
  label: string;
  icon: LucideIcon;
  needs: Permission;
  /** It covers whole venues. */
  ofVenues?: true;
  Screen: ComponentType;
}

export function sections(): Section[] {
  const all: Section[] = [
    { path: '/events', label: t('Events'), icon: CalendarDays, needs: 'read', Screen: Events },
    { path: '/orders', label: t('Orders'), icon: ReceiptText, needs: 'read', Screen: Orders },
    { path: '/till', label: t('Till'), icon: Wallet, needs: 'run', ofVenues: true, Screen: Till },
    { path: '/reports', label: t('Reports'), icon: ChartColumn, needs: 'read', ofVenues: true, Screen: Reports },
    { path: '/door', label: t('Door'), icon: ScanLine, needs: 'check-in', Screen: Door },
    { path: '/stocks', label: t('Stock'), icon: Boxes, needs: 'read', Screen: Stocks },
    { path: '/charts', label: t('Charts'), icon: LayoutGrid, needs: 'make', ofVenues: true, Screen: Charts },
    { path: '/venues', label: t('Venues'), icon: Landmark, needs: 'make', ofVenues: true, Screen: Venues },
    { path: '/operations', label: t('Operations'), icon: Wrench, needs: 'govern', Screen: Operations },
  ];
  return all.filter((section) => may(section.needs) && (!section.ofVenues || hasWholeVenues()));
}

export interface EventTabProps {
  event: Api['Event'];
  /** Call it after a write that changes the event: with the event if the response has it, else without, to read it again. */
  onChange: (event?: Api['Event']) => void;
}

/** A tab of an event's page. It gets every address that begins with `eventPath(id, tab)`. */
interface EventTab {
  tab: string;
  label: string;
  needs: Permission;
  Screen: ComponentType<EventTabProps>;
}

/** The tabs of an event without seats. */
const STANDALONE_TABS = ['', 'onsale', 'settings'];

export function eventTabs(event?: Api['Event']): EventTab[] {
  const all: EventTab[] = [
    { tab: '', label: t('Overview'), needs: 'read', Screen: Overview },
    { tab: 'map', label: t('Map'), needs: 'read', Screen: LiveMap },
    { tab: 'onsale', label: t('On-sale'), needs: 'read', Screen: OnSale },
    { tab: 'counter', label: t('Counter'), needs: 'run', Screen: Counter },
    { tab: 'orders', label: t('Orders'), needs: 'read', Screen: EventOrders },
    { tab: 'report', label: t('Report'), needs: 'read', Screen: EventReport },
    { tab: 'series', label: t('Series'), needs: 'read', Screen: Series },
    { tab: 'prices', label: t('Prices'), needs: 'make', Screen: Prices },
    { tab: 'settings', label: t('Settings'), needs: 'make', Screen: Settings },
  ];
  const fitting = isStandalone(event) ? all.filter(({ tab }) => STANDALONE_TABS.includes(tab)) : all;
  return fitting.filter((tab) => may(tab.needs) && (tab.Screen !== Series || event?.series));
}
