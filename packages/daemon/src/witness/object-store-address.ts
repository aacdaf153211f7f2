/** A key prefix in an object store. */
export interface StoreAddress {
  /** The URL of the prefix, ending with a slash. */
  readonly folder: string;
  /** The region used for signing; if undefined, it is derived from the host name. */
  readonly region: string | undefined;
}

/**
 * Parses the `witness-object` option: `s3://BUCKET/PREFIX?region=REGION` for Amazon S3, or the `https://` URL of a
 * prefix in any other object store.
 *
 * @throws Error with a message for the user if it is neither
 */
export function readStoreAddress(text: string): StoreAddress {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : undefined;
  const region = url?.searchParams.get('region') ?? undefined;
  url?.searchParams.delete('region');
  if (url?.protocol === 's3:' && url.hostname !== '') {
    const awsRegion = region ?? 'us-east-1';
    const folder = `https://${url.hostname}.s3.${awsRegion}.amazonaws.com${withSlash(url.pathname)}`;
    return { folder, region: awsRegion };
  }
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.username !== '' || url.search !== '')
    throw new Error(
      `invalid address "${text}": expected s3://BUCKET/PREFIX or the https:// URL of a key prefix`,
    );
  return { folder: `${url.origin}${withSlash(url.pathname)}`, region };
}

function withSlash(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
