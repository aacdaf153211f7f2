const RENAMED = /-v\d+(?=:|$)/;

/** Returns the service that a resource id controls: `web-v2` is `web` after a rename, and `worker-v2:1` is `worker:1`. */
export function serviceOf(resource: string): string {
  return resource.includes('-v') ? resource.replace(RENAMED, '') : resource;
}

/** Returns another resource id for the same service. */
export function renamedId(resource: string, version: number): string {
  return `${serviceOf(resource)}-v${version}`;
}
