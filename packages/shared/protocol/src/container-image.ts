/** The container runtimes whose images can be pulled in advance. Each is also the name of its resource agent. */
export const IMAGE_RUNTIMES = ['podman', 'docker'] as const;

/** Body of POST /v1/images: an image that a node needs. */
export interface ImageRequest {
  readonly node: string;
  readonly runtime: (typeof IMAGE_RUNTIMES)[number];
  readonly image: string;
  /** Whether to pull the image if the node does not have it. */
  readonly pull: boolean;
}

/** Response of POST /v1/images. */
export interface ImageReport {
  /** `pulling`: repeat the request to wait longer. `unknown`: the node did not respond. */
  readonly state: 'present' | 'pulling' | 'failed' | 'unknown';
  /** The reason for `failed` or `unknown`. */
  readonly problem?: string;
}

/** How long a node may take to pull an image. Milliseconds. */
export const IMAGE_PULL_TIMEOUT_MS = 30 * 60_000;
