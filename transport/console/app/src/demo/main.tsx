// The engine panel of usher demo. The demo's banner loads it into the buyers' page.
import { effect } from '@preact/signals';
import { render } from 'preact';
import { follow, state } from './feed';
import { followRushWithHeat, keepMapLive, restyleMap } from './map';
import { followOpener, Opener } from './Opener';
import { map, showsEvent } from './page';
import { Panel } from './Panel';
import { isRunning } from './state';
import './layout.css';
import './panel.css';

function start() {
  const opener = Object.assign(document.createElement('div'), { className: 'engine-opener', lang: 'en' });
  const panel = Object.assign(document.createElement('aside'), { id: 'engine', className: 'engine', lang: 'en', dir: 'ltr', ariaLabel: 'Engine' });
  document.querySelector('header')!.append(opener);
  document.querySelector('header')!.after(panel);
  followOpener();
  render(<Opener />, opener);
  render(<Panel />, panel);

  effect(() => {
    const now = state.value;
    if (now) followRushWithHeat(isRunning(now.rush) && showsEvent(now.event_id));
  });
  restyleMap();
  keepMapLive();
  follow();
}

// An order's page may have removed the map already.
if (map) start();
