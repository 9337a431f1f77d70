import { css, mix } from '../colour.js';

/** The length of a pitch in metres. The markings have the sizes that the Laws of the Game give them. */
const LENGTH = 105;
const STRIPES = 14;
/** The grass around the lines, metres. */
const RUN_OFF = 2.5;

/**
 * Draws stripes and markings on the grass of a football pitch, around the origin. The goals are at the shorter sides.
 *
 * @param {OffscreenCanvasRenderingContext2D} g
 * @param {{width: number, height: number}} size
 * @param {number} grass  its colour
 * @param {number} pixel  the size of a CSS pixel, chart units
 */
export function markPitch(g, { width, height }, grass, pixel) {
  const metre = Math.max(width, height) / (LENGTH + 2 * RUN_OFF);
  const [x, y] = [LENGTH / 2, Math.min(width, height) / metre / 2 - RUN_OFF];
  const narrow = Math.min(1, y / 25); // the penalty areas of a narrow pitch must stay within it
  if (height > width) g.rotate(Math.PI / 2);
  g.scale(metre, metre);
  g.fillStyle = css(mix(grass, 0xffffff, 0.06));
  for (let k = 0; k < STRIPES; k += 2) g.fillRect(-x + (k * LENGTH) / STRIPES, -y, LENGTH / STRIPES, 2 * y);
  const arc = (cx, cy, r, from = 0, to = 2 * Math.PI) => {
    g.moveTo(cx + r * Math.cos(from), cy + r * Math.sin(from));
    g.arc(cx, cy, r, from, to);
  };
  g.beginPath();
  g.rect(-x, -y, 2 * x, 2 * y);
  g.moveTo(0, -y);
  g.lineTo(0, y);
  arc(0, 0, 9.15 * narrow); // the centre circle, and then its spot
  arc(0, 0, 0.2);
  for (const side of [-1, 1]) {
    // The penalty area, the goal area and the goal, in metres.
    for (const [depth, across] of [[16.5, 40.3], [5.5, 18.3], [-1.5, 7.3]]) g.rect(side * x, (-across * narrow) / 2, -side * depth, across * narrow);
    const [toMiddle, open] = [side < 0 ? 0 : Math.PI, Math.acos(5.5 / 9.15)];
    arc(side * (x - 11), 0, 0.2); // the penalty spot, and then its arc
    arc(side * (x - 11), 0, 9.15, toMiddle - open, toMiddle + open);
  }
  g.strokeStyle = css(mix(grass, 0xffffff, 0.7));
  g.lineWidth = Math.max(0.25, pixel / metre);
  g.stroke();
}
