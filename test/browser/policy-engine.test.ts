// @module-tag system

import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { formatCib } from '@holdfast/formats';
import { simulateDocument } from '@holdfast/what-if';
import { beforeAll, describe, expect, it } from 'vitest';
import { generateCluster } from '../conformance/scheduler/fuzz/generate-cluster.ts';
import { bundleForBrowser } from './bundle.ts';
import { loadPage, missingChromium } from './chromium.ts';

const LARGEST_BYTES = 500_000;
const SEEDS = 40;
const reason = missingChromium();

/**
 * A page that simulates every document and writes the results into the DOM. It awaits nothing, because Chromium's
 * virtual time does not wait for work on other threads before the DOM is dumped.
 */
const PAGE = `<!doctype html><title>holdfast</title><pre id="result" hidden></pre>
<script src="bundle.js"></script><script src="documents.js"></script><script>
const out = document.getElementById('result');
try {
  out.textContent = 'answers:' + encodeURIComponent(documents.map((text) => simulateText(text)).join('\\n'));
} catch (error) { out.textContent = 'error:' + error; }
</script>`;

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

let bundle = '';
beforeAll(async () => {
  bundle = await bundleForBrowser();
});

describe('the policy engine in a browser', () => {
  it('is a bundle of less than 500 kB gzipped that uses no Node API', () => {
    const size = gzipSync(bundle).length;
    console.log(`bundle: ${bundle.length} bytes, ${size} gzipped`);
    expect(size).toBeLessThan(LARGEST_BYTES);
    expect(bundle).not.toMatch(/["']node:|\brequire\(|\bprocess\./);
  });

  it.skipIf(reason !== undefined)(
    `computes the same results in Chromium as in Node${reason === undefined ? '' : ` (skipped: ${reason})`}`,
    async () => {
      const documents = Array.from({ length: SEEDS }, (_unused, index) =>
        formatCib(generateCluster(index + 1)),
      );
      const here = documents.map((text) => JSON.stringify(simulateDocument(text))).join('\n');
      const files: Record<string, [type: string, body: string]> = {
        '/': ['text/html', PAGE],
        '/bundle.js': ['text/javascript', bundle],
        '/documents.js': ['text/javascript', `const documents = ${JSON.stringify(documents)};`],
      };
      const server = createServer((request, response) => {
        const [type, body] = files[request.url ?? ''] ?? ['text/plain', ''];
        response.writeHead(200, { 'content-type': `${type}; charset=utf-8` }).end(body);
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      try {
        const page = await loadPage(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, 90_000);
        const [, kind, text = ''] = /<pre[^>]*>(answers|error):([^<]*)/.exec(page) ?? [];
        expect(kind, text.slice(0, 1000)).toBe('answers');
        expect(digestOf(decodeURIComponent(text))).toBe(digestOf(here));
      } finally {
        server.close();
        server.closeAllConnections();
      }
    },
  );
});
