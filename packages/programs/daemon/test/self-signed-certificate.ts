import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A self-signed certificate for 127.0.0.1 and its key. Clients do not trust it by default. */
export class SelfSignedCertificate {
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-company-'));
  readonly file = join(this.#directory, 'cert.pem');
  readonly pair: { readonly cert: string; readonly key: string };

  constructor() {
    const key = join(this.#directory, 'key.pem');
    const name = ['-subj', '/CN=company', '-addext', 'subjectAltName=IP:127.0.0.1'];
    const kind = ['-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2'];
    execFileSync('openssl', ['req', ...kind, ...name, '-keyout', key, '-out', this.file], {
      stdio: 'ignore',
    });
    this.pair = { cert: readFileSync(this.file, 'utf8'), key: readFileSync(key, 'utf8') };
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
