// Builds the manual as a web site in dist/site. VitePress reads a copy of the pages, whose links are adapted to the site.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureSiteInstalled, ROOT, runOrExit, SITE, say } from '../setup.mjs';
import { brokenLinks } from './broken-links.mjs';
import { collectPages } from './pages.mjs';

/** These two directories are also named in .vitepress/config.mjs. */
const PAGES = join(SITE, 'dist/pages');
const OUTPUT = join(ROOT, 'dist/site');
const VITEPRESS = join(SITE, 'node_modules/vitepress/bin/vitepress.js');
const VITE = join(SITE, 'node_modules/vite/bin/vite.js');

/** @param {string[]} args `--serve` serves the site on the loopback interface after the build */
export async function buildSite(args) {
  if (args.some((each) => each !== '--serve')) {
    say(`invalid arguments "${args.join(' ')}": expected --serve or none`);
    process.exit(64);
  }
  const { files, broken } = collectPages(ROOT);
  exitIfBroken(broken);
  await ensureSiteInstalled();
  rmSync(PAGES, { recursive: true, force: true });
  for (const [path, content] of files) {
    mkdirSync(dirname(join(PAGES, path)), { recursive: true });
    writeFileSync(join(PAGES, path), content);
  }
  runOrExit(process.execPath, [VITEPRESS, 'build', SITE]);
  exitIfBroken(brokenLinks(OUTPUT));
  say('the site is in dist/site');
  // `vitepress preview` would listen on all interfaces.
  if (args.length > 0)
    runOrExit(process.execPath, [VITE, 'preview', '--outDir', OUTPUT, '--host', '127.0.0.1'], { cwd: SITE });
}

/** @param {readonly string[]} links */
function exitIfBroken(links) {
  for (const link of links) say(`broken link in ${link}`);
  if (links.length > 0) process.exit(1);
}
