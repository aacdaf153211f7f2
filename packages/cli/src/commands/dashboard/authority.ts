import { X509Certificate } from 'node:crypto';
import type { PageAuthorityReport } from '@holdfast/client';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const NONE = 'there is none yet: the cluster makes one with the first visitor of a page on the network';

/** `holdfast dashboard authority show|replace`. */
export class DashboardAuthority extends HoldfastCommand {
  static override summary = 'Show or replace the authority that signs the certificates of the page.';
  static override description =
    'show prints its certificate, for browsers to trust. replace has the cluster make another one: when its key may be ' +
    'in wrong hands, or when members have moved to networks that the old one may not sign for.';
  static override examples = [
    '<%= config.bin %> dashboard authority show > pages.pem',
    '<%= config.bin %> dashboard authority replace',
  ];
  static override args = {
    action: Args.string({ description: 'show or replace', options: ['show', 'replace'], default: 'show' }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(DashboardAuthority);
    const client = this.client(flags);
    const known = await client.pageAuthorityReport();
    if (!known) {
      this.logToStderr(NONE);
      return null;
    }
    if (args.action === 'show') {
      this.printLines(known.certificate.trimEnd());
      this.logToStderr(describe(known));
      return known;
    }
    await client.endPageAuthority();
    this.printLines(
      'Open pages get a certificate of another authority within a minute, the others with their next visitor.',
      `Then have browsers trust that one: ${this.config.bin} dashboard authority show`,
    );
    return { replaced: known.certificate };
  }
}

function describe({ certificate, names }: PageAuthorityReport): string {
  const { subject, fingerprint256, validTo } = new X509Certificate(certificate);
  const until = new Date(validTo).toISOString().slice(0, 10);
  return `${subject.replace('CN=', '')}, until ${until}, for ${names.join(', ')}; SHA-256 ${fingerprint256}`;
}
