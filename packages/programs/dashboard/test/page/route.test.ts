import { expect, it } from 'vitest';
import { fragmentOf, routeOf, splitKey } from '../../src/page/route.ts';

it.each(['member', 'resource', 'incident'] as const)('finds a %s again by its URL', (about) => {
  const route = { about, name: 'a/b&c%:0' };
  expect(routeOf(fragmentOf(route))).toEqual(route);
  expect(splitKey(`#key=secret&${fragmentOf(route).slice(1)}`)).toEqual({
    secret: 'secret',
    rest: fragmentOf(route),
  });
});

it.each(['', '#/node/', '#/node/%', '#/other/n1'])('shows the overview for %j', (fragment) => {
  expect(routeOf(fragment)).toEqual({ about: 'overview' });
});
