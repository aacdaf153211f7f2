import { readConfiguration } from '@holdfast/formats';
import type { HoldfastError } from '@holdfast/model';
import type { DashboardToken } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { restrictDashboardUser } from '../../../../compat/access/src/dashboard-permissions.ts';
import { authenticateToken, validateUserAndRoles } from '../../src/dashboard/dashboard-auth-routes.ts';

const configuration = readConfiguration(`
role web-switch write xpath:"//primitive[@id='web']/meta_attributes"
acl_target alice web-switch
`);

/** Returns the permissions of a dashboard user with these roles; undefined means unrestricted. */
function rightsOf(name: string, ...roles: string[]): string[] | undefined {
  const bound = restrictDashboardUser(configuration, { name, roles });
  return bound?.permissions.map(({ kind, xpath }) => `${kind} ${xpath}`);
}

describe('a dashboard user who signed in with a token', () => {
  const switches = `write //primitive[@id='web']/meta_attributes`;

  test("has the permissions of the token's roles, even if enable-acl is not set", () => {
    expect(rightsOf('bob', 'operator')).toBeUndefined();
    expect(rightsOf('bob', 'viewer')).toEqual(['read /cib']);
    expect(rightsOf('bob', 'viewer', 'web-switch')).toEqual(['read /cib', switches]);
  });

  test('gets the permissions of a matching acl_target if the token has no roles, and otherwise none', () => {
    expect(rightsOf('alice')).toEqual([switches]);
    expect(rightsOf('bob')).toEqual([]);
    expect(rightsOf('bob', 'gone')).toEqual([]);
  });

  test('gains nothing from a configured role that has the name of a built-in one', () => {
    const named = readConfiguration(`
role operator write xpath:"//primitive[@id='web']/meta_attributes"
role viewer write xpath:"/cib"
`);
    for (const role of ['operator', 'viewer'])
      expect(() => validateUserAndRoles(named, { name: 'bob', roles: [role] })).toThrow(
        `role "${role}" is ambiguous because the configuration defines an ACL role of that name`,
      );
    expect(() =>
      validateUserAndRoles(configuration, { name: 'bob', roles: ['operator', 'web-switch'] }),
    ).not.toThrow();
    const bound = restrictDashboardUser(named, { name: 'bob', roles: ['viewer'] });
    expect(bound?.permissions.map(({ kind }) => kind)).toEqual(['read']);
  });

  test('is refused after the token expires, and gets NO_LEADER while the token list may be stale', () => {
    const hash = 'LPJNul-wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ';
    const token: DashboardToken = {
      id: 'a',
      name: 'bob',
      roles: [],
      hash,
      expiresAtMs: 100,
      madeAtMs: 0,
      madeBy: 'ann',
    };
    const codeAt = (nowMs: number, given = 'hello', leader: string | null = 'n1'): string => {
      try {
        return authenticateToken(given, { dashboardTokens: [token], leader }, nowMs).name;
      } catch (error) {
        return (error as HoldfastError).code;
      }
    };
    expect(codeAt(99)).toBe('bob');
    expect(codeAt(100)).toBe('SIGN_IN_REFUSED');
    expect(codeAt(99, 'hallo')).toBe('SIGN_IN_REFUSED');
    expect(codeAt(99, 'hallo', null)).toBe('NO_LEADER');
  });
});
