/** A key prefix in an object store. */
export interface StoreAddress {
  /** The URL of the prefix, ending with a slash. */
  readonly folder: string;
  /** The region used for signing; if undefined, it is derived from the host name. */
  readonly region: string | undefined;
}

/** The domains of Amazon's partitions, by the prefix of their regions. GovCloud uses the default domain. */
const PARTITION_DOMAINS = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
  ['us-iso-', 'c2s.ic.gov'],
  ['us-isob-', 'sc2s.sgov.gov'],
  ['us-isof-', 'csp.hci.ic.gov'],
  ['eu-isoe-', 'cloud.adc-e.uk'],
] as const;
const DEFAULT_DOMAIN = 'amazonaws.com';

/**
 * Parses the `witness-object` option: `s3://BUCKET/PREFIX?region=REGION` for Amazon S3, or the `https://` URL of a
 * prefix in any other object store.
 *
 * Every version must resolve an address to the same bucket and key. Otherwise two nodes could each win a tie during
 * an upgrade.
 *
 * @throws Error with a message for the user if it is neither
 */
export function readStoreAddress(text: string): StoreAddress {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : undefined;
  const region = url?.searchParams.get('region') ?? undefined;
  url?.searchParams.delete('region');
  if (url?.protocol === 's3:' && url.hostname !== '') {
    const awsRegion = region ?? 'us-east-1';
    return { folder: `${bucketUrl(url.hostname, awsRegion)}${withSlash(url.pathname)}`, region: awsRegion };
  }
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.username !== '' || url.search !== '')
    throw new Error(
      `invalid address "${text}": expected s3://BUCKET/PREFIX or the https:// URL of a key prefix`,
    );
  return { folder: `${url.origin}${withSlash(url.pathname)}`, region };
}

function bucketUrl(name: string, region: string): string {
  const domain = PARTITION_DOMAINS.find(([prefix]) => region.startsWith(prefix))?.[1] ?? DEFAULT_DOMAIN;
  const endpoint = `s3.${region}.${domain}`;
  // A host name ignores case and a path does not, but both forms must name the same bucket.
  const bucket = name.toLowerCase();
  // Amazon's wildcard certificate matches only one label, so a bucket with dots is named in the path.
  return bucket.includes('.') ? `https://${endpoint}/${bucket}` : `https://${bucket}.${endpoint}`;
}

function withSlash(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
