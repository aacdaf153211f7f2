import { createHash } from 'node:crypto';
import { type ImportResult, importPacemaker } from '@holdfast/importers';

/** Imports a cluster built from the given fragments. `hosts` maps the resolvable host names to addresses. */
export function imported(
  resources: string,
  {
    corosync,
    sbd,
    booth,
    environment,
    options = '',
    constraints = '',
    more = '',
    status = '',
    schema = 'pacemaker-3.9',
    nodes = '<node id="1" uname="n1"/><node id="2" uname="n2"/>',
    hosts = {},
  }: {
    corosync?: string;
    sbd?: string;
    booth?: string;
    environment?: string;
    options?: string;
    constraints?: string;
    more?: string;
    status?: string;
    schema?: string;
    nodes?: string;
    hosts?: Readonly<Record<string, string>>;
  } = {},
): ImportResult {
  const set = options && `<cluster_property_set id="cib-bootstrap-options">${options}</cluster_property_set>`;
  const text = `<cib validate-with="${schema}"><configuration><crm_config>${set}</crm_config>
<nodes>${nodes}</nodes>
<resources>
${resources}
</resources>
<constraints>
${constraints}
</constraints>${more}</configuration>${status && `<status>${status}</status>`}</cib>`;
  return importPacemaker({
    cib: { name: 'cib.xml', text },
    ...(corosync === undefined ? {} : { corosync: { name: 'corosync.conf', text: corosync } }),
    ...(sbd === undefined ? {} : { sbd: { name: 'sbd', text: sbd } }),
    ...(booth === undefined ? {} : { booth: [{ name: 'booth.conf', text: booth }] }),
    ...(environment === undefined ? {} : { environment: { name: 'pacemaker', text: environment } }),
    resolve: (name) => hosts[name],
    md5: (value) => createHash('md5').update(value).digest('hex'),
  });
}

/** Returns the outcome and reason of the import note whose subject starts with `subject`. */
export function noteOf({ notes }: ImportResult, subject: string): string {
  const found = notes.find((each) => each.subject.startsWith(subject));
  return found ? `${found.outcome}: ${found.reason}` : 'none';
}

export const DUMMY = '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>';
