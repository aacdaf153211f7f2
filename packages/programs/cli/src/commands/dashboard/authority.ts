import { X509Certificate } from 'node:crypto';
import type { DashboardAuthorityReport } from '@holdfast/client';
import { HoldfastError, hasKeyIdentifier } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const NONE = 'no dashboard CA exists yet: it is created when the dashboard is first opened over the network';
const REPLACE = 'holdfast dashboard authority replace';
const EXACT_SCOPE = `The dashboards of other hosts use self-signed certificates until you run: ${REPLACE}`;
const WIDE_SCOPE =
  'This CA was created by an older version. It can also sign for other hosts in the same networks and domains, and ' +
  `it fails strict certificate checks. Once all nodes are upgraded, run: ${REPLACE}`;

export class DashboardAuthority extends HoldfastCommand {
  static override summary = 'Show or replace the CA that signs the TLS certificates of the dashboard.';
  static override description =
    '"show" prints the CA certificate, which you can import into browsers. "replace" makes the cluster create a new ' +
    'CA. Replace the CA if its key may be compromised, or if a dashboard has been added or has changed its ' +
    'address. The new CA covers the dashboards of the nodes that are online.';
  static override examples = [
    '<%= config.bin %> dashboard authority show > dashboard-ca.pem',
    '<%= config.bin %> dashboard authority replace',
  ];
  static override args = {
    action: Args.string({
      description: 'Whether to show or replace the CA',
      options: ['show', 'replace'],
      default: 'show',
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(DashboardAuthority);
    const client = this.client(flags);
    const known = await client.dashboardAuthorityReport();
    if (!known) {
      if (args.action === 'show')
        throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'dashboard', id: 'CA', hint: NONE });
      this.logToStderr(NONE);
      return null;
    }
    if (args.action === 'show') {
      this.printLines(known.certificate.trimEnd());
      this.logToStderr(describe(known));
      const isExact = hasKeyIdentifier(new X509Certificate(known.certificate).raw);
      this.logToStderr(isExact ? EXACT_SCOPE : WIDE_SCOPE);
      return known;
    }
    await client.endDashboardAuthority();
    this.printLines(
      'Dashboards that are open get a certificate from a new CA within a minute, the others when next opened.',
      `Then import the new CA certificate into your browsers: ${this.config.bin} dashboard authority show`,
    );
    return { replaced: known.certificate };
  }
}

function describe({ certificate, names }: DashboardAuthorityReport): string {
  const { subject, fingerprint256, validTo } = new X509Certificate(certificate);
  const until = new Date(validTo).toISOString().slice(0, 10);
  return `${subject.replace('CN=', '')}, valid until ${until} for ${names.join(', ')}; SHA-256 ${fingerprint256}`;
}
