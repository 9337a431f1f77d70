/** Usher's web components for React 18 and later. They pass props on to the elements, and events back. */
import { createElement, forwardRef, useEffect, useImperativeHandle, useLayoutEffect, useRef } from 'react';
import './elements.js';

const EVENTS = { onEvent: 'event', onSelect: 'select', onHold: 'hold', onRelease: 'release', onExpire: 'expire', onAdmit: 'admit', onBook: 'book', onTickets: 'tickets', onWaitlist: 'waitlist', onError: 'error' };

/** Props that cannot be attributes. A token could, but must not be in HTML that a server renders and a cache keeps. */
const PROPERTIES = ['token', 'texts', 'options', 'pay'];

/** Props whose attribute has another name. React 18 does not know `className` of custom elements. */
const ATTRIBUTES = { className: 'class', stripeKey: 'stripe-key', stripeMethods: 'stripe-methods', stripeReturnUrl: 'stripe-return-url', returnUrl: 'return-url', loginUrl: 'login-url', tabTitle: 'tab-title' };

// A layout effect runs before the browser paints, so an element never starts without its token. On a server, React 18 warns about
// layout effects.
const useCommitted = globalThis.document ? useLayoutEffect : useEffect;

/** @param {string} tag */
function wrap(tag) {
  const Component = forwardRef((/** @type {Record<string, any>} */ props, ref) => {
    const element = useRef(null);
    const latest = useRef(props);
    useImperativeHandle(ref, () => element.current, []);
    useCommitted(() => {
      latest.current = props;
      for (const name of PROPERTIES) if (element.current[name] !== props[name]) element.current[name] = props[name];
    });
    useCommitted(() => {
      const listening = new AbortController();
      for (const [prop, name] of Object.entries(EVENTS)) element.current.addEventListener(`usher-${name}`, (e) => latest.current[prop]?.(e.detail), { signal: listening.signal });
      return () => listening.abort();
    }, []);
    const attributes = Object.entries(props).filter(([name, value]) => !(name in EVENTS) && !PROPERTIES.includes(name) && value !== false);
    // The element sets attributes of its own, such as data-state, perhaps before React has hydrated it.
    return createElement(tag, { ...Object.fromEntries(attributes.map(([name, value]) => [ATTRIBUTES[name] ?? name, value])), ref: element, suppressHydrationWarning: true });
  });
  Component.displayName = tag;
  return Component;
}

export const SeatMap = wrap('usher-seat-map');
export const Queue = wrap('usher-queue');
export const Checkout = wrap('usher-checkout');
export const Tickets = wrap('usher-tickets');
