import { readConfiguration } from '@holdfast/formats';
import type { HoldfastError } from '@holdfast/model';
import type { PageToken } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { boundVisitor } from '../../../access/src/visitor-rights.ts';
import { refuseUnknown, visitorWith } from '../../src/dashboard/page-token-routes.ts';

const configuration = readConfiguration(`
role web-switch write xpath:"//primitive[@id='web']/meta_attributes"
acl_target alice web-switch
`);

/** Permissions of somebody with these roles; undefined: everything. */
function rightsOf(name: string, ...roles: string[]): string[] | undefined {
  const bound = boundVisitor(configuration, { name, roles });
  return bound?.permissions.map(({ kind, xpath }) => `${kind} ${xpath}`);
}

describe('somebody who came with a token', () => {
  const switches = `write //primitive[@id='web']/meta_attributes`;

  test('has the rights of its roles, also where enable-acl is not set', () => {
    expect(rightsOf('bob', 'operator')).toBeUndefined();
    expect(rightsOf('bob', 'viewer')).toEqual(['read /cib']);
    expect(rightsOf('bob', 'viewer', 'web-switch')).toEqual(['read /cib', switches]);
  });

  test('has without roles those of acl_target, and else none', () => {
    expect(rightsOf('alice')).toEqual([switches]);
    expect(rightsOf('bob')).toEqual([]);
    expect(rightsOf('bob', 'gone')).toEqual([]);
  });

  test('gets no more than was meant where the configuration has a role of the same name', () => {
    const named = readConfiguration(`
role operator write xpath:"//primitive[@id='web']/meta_attributes"
role viewer write xpath:"/cib"
`);
    for (const role of ['operator', 'viewer'])
      expect(() => refuseUnknown(named, { name: 'bob', roles: [role] })).toThrow(
        `the configuration has a role "${role}" of its own`,
      );
    expect(() =>
      refuseUnknown(configuration, { name: 'bob', roles: ['operator', 'web-switch'] }),
    ).not.toThrow();
    const bound = boundVisitor(named, { name: 'bob', roles: ['viewer'] });
    expect(bound?.permissions.map(({ kind }) => kind)).toEqual(['read']);
  });

  test('is nobody after the end of the token, and asked to wait where the list is not known yet', () => {
    const hash = 'LPJNul-wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ';
    const token: PageToken = {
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
        return visitorWith(given, { pageTokens: [token], leader }, nowMs).name;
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
