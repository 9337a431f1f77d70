// Compiles the TypeScript program below a page's heading "TypeScript" as its reader would, with the tsconfig.json shown there:
//
//   node manual.mjs docs/reference/components.md transport/web/types/usher.d.ts
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const [page, types] = process.argv.slice(2);
const text = readFileSync(page, 'utf8').split(/^#+ /m).find((section) => section.startsWith('TypeScript\n'));

function compile() {
  const block = (language) => text.match(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'ms'))?.[1];
  const folder = mkdtempSync(join(tmpdir(), 'usher-manual-'));
  try {
    copyFileSync(types, join(folder, 'usher.d.ts'));
    writeFileSync(join(folder, 'tsconfig.json'), block('json') ?? '');
    writeFileSync(join(folder, 'shop.ts'), block('ts') ?? '');
    const tsc = join(import.meta.dirname, 'node_modules/typescript7/bin/tsc');
    const { status, stdout } = spawnSync('node', [tsc, '--noEmit', '-p', folder], { encoding: 'utf8' });
    if (status !== 0) console.log(`the program in ${page} does not compile:\n${stdout}`);
    return status === 0;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

process.exitCode = compile() ? 0 : 1;
