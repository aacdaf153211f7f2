import { join } from 'node:path';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { expect } from 'vitest';
import { scaled } from '../harness/timing.ts';

export const DESKTOP = { width: 1280, height: 900 };
export const PHONE = { width: 390, height: 844 };
/** Timeout of a step. The dashboard server runs at low priority, so a busy host delays it. Milliseconds. */
export const STEP_MS = scaled(45_000);

/** Opens a URL in a browser profile of its own. */
export async function openPage(browser: Browser, url: string, options: BrowserContextOptions): Promise<Page> {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(STEP_MS);
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

/** Opens a second window, which inherits the sign-in of the first. */
export async function openWindow(page: Page): Promise<Page> {
  const opened = page.waitForEvent('popup');
  await page.evaluate('void open(location.href)');
  return opened;
}

/** Checks that the view fits a desktop and a phone, and saves both if `HOLDFAST_SCREENSHOTS` names a directory. */
export async function checkWidths(page: Page, name: string): Promise<void> {
  const original = page.viewportSize() ?? DESKTOP;
  const directory = process.env.HOLDFAST_SCREENSHOTS;
  for (const [device, size] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
    await page.setViewportSize(size);
    const overflows = `[...document.querySelectorAll('html, dialog')]
      .map((each) => each.scrollWidth - each.clientWidth)`;
    expect(Math.max(...(await page.evaluate<number[]>(overflows))), `${name} on a ${device}`).toBe(0);
    if (directory) await page.screenshot({ path: join(directory, `dash-${name}-${device}.png`) });
  }
  await page.setViewportSize(original);
}

/** Returns whether the keyboard focus is on an element that matches a selector. */
export function hasFocusOn(page: Page, selector: string): Promise<boolean> {
  return page.evaluate(`document.activeElement.matches(${JSON.stringify(selector)})`);
}

/** Sends a request that the page does not offer, with its user's key. Returns the body of the response. */
export function postAsUser(page: Page, path: string, body: object): Promise<string> {
  return page.evaluate(`fetch('/api/${path}', {
    method: 'POST',
    headers: { authorization: 'Bearer ' + sessionStorage.getItem('holdfast-key') },
    body: ${JSON.stringify(JSON.stringify(body))},
  }).then((response) => response.text())`);
}
