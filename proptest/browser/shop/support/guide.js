// The code of docs/guides/shop.md and docs/reference/components.md, so that what is tried here is what people read.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const sections = ['guides/shop', 'reference/components'].flatMap((name) => readFileSync(new URL(`../../../../docs/${name}.md`, import.meta.url), 'utf8').split(/^###? /m));

/** The address that the guide gives Usher. */
export const GUIDES_SERVER = 'http://127.0.0.1:8080';

/** The guide's event. */
export const GUIDES_EVENT = 'playhouse:2030-05-01:19:30';

/** Returns the first block in a language below a heading. */
export function guideCode(heading, language) {
  const section = sections.find((text) => text.startsWith(heading));
  const code = section?.match(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms'))?.[1];
  assert.ok(code, `the guide has no block of ${language} below "${heading}"`);
  return code;
}

/** Saves what needs TypeScript and a bundler. */
export function saveGuideCode() {
  mkdirSync('guide', { recursive: true });
  const script = guideCode('Signing in', 'ts');
  writeFileSync('guide/bundled.ts', script);
  writeFileSync('guide/settings.ts', script + guideCode('Localization', 'js') + guideCode('Stripe', 'js'));
  writeFileSync('guide/Sale.tsx', guideCode('React', 'tsx'));
}
