import { type Browser, chromium } from 'playwright-core';

/** Starts Debian's Chromium, set to accept the nodes' self-signed certificates. */
export function openBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--ignore-certificate-errors'],
  });
}
