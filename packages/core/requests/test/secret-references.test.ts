import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations, EMPTY_CONFIGURATION } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { secretReferenceError } from '../src/index.ts';

function draftOf(text: string): ConfigurationDraft {
  const draft = new ConfigurationDraft(EMPTY_CONFIGURATION);
  for (const each of parseStatements(text)) draft.put(each);
  return draft;
}

function refusal(text: string, { stored = '' } = {}): string | undefined {
  const present = draftOf(stored).configuration();
  const change = changeToJson(diffConfigurations(present, draftOf(text).configuration()));
  return secretReferenceError({ kind: 'change', change, origin: 'test' }, present)?.message;
}

const FILE = 'secret:file:/etc/db';

describe('a reference to a secret', () => {
  test.each([
    `primitive db ocf:x:y params password=${FILE} key=lrm:// pin=secret:credential:pin`,
    `primitive db ocf:x:y params environment="A=1 B=${FILE}"`,
    `primitive db ocf:x:y op monitor interval=10s op_params password=${FILE}`,
    `rsc_template base ocf:x:y params password=lrm://\nprimitive db @base`,
    `primitive db ocf:x:y\ngroup all db params password=${FILE}`,
    `primitive power stonith:fence_x meta provides=power params password=lrm://`,
    `alert chat webhook attributes token=${FILE} to ${FILE}`,
    `property witness-object-secret=${FILE}`,
  ])('is accepted: %s', (text) => {
    expect(refusal(text)).toBeUndefined();
  });

  test.each([
    [`primitive db ocf:x:y meta password=${FILE}`, 'resolved only in'],
    [`primitive db systemd:db params password=${FILE}`, 'resolved only in'],
    [`node n1 attributes password=${FILE}`, 'resolved only in'],
    [`property cluster-name=${FILE}`, 'resolved only in'],
    [`rsc_defaults password=${FILE}`, 'resolved only in'],
    [`alert chat webhook meta timeout=${FILE}`, 'resolved only in'],
    ['alert chat webhook to lrm://', 'lrm:// is for resources'],
    [
      `primitive power stonith:fence_x meta provides=power params pcmk_host_list=${FILE}`,
      'the cluster itself reads',
    ],
    [`primitive vip ocf:holdfast:vip params ip=${FILE}`, 'the cluster itself reads'],
    ['primitive db ocf:x:y params password=secret:file:db', 'must be the whole value'],
    ['primitive db ocf:x:y params password=secret:credential:../db', 'must be the whole value'],
    [`primitive db ocf:x:y params command="db --password=${FILE}"`, 'must be the whole value'],
    ['primitive db ocf:x:y params environment="A=lrm://"', 'must be the whole value'],
  ])('is refused where it would not be resolved: %s', (text, problem) => {
    expect(refusal(text)).toContain(problem);
  });

  test('that an earlier version has stored does not block other changes of its resource', () => {
    const stored = 'primitive db ocf:x:y params password=lrm://';
    expect(refusal(`${stored} meta target-role=Stopped`, { stored })).toBeUndefined();
  });

  test('of the form lrm:// is pointed out when its resource is renamed', () => {
    const draft = draftOf('primitive db ocf:x:y params password=lrm://');
    draft.rename('db', 'shop');
    expect(draft.notes.join()).toContain('/var/lib/pacemaker/lrm/secrets/db is renamed on every node');
  });
});
