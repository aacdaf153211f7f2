import { type ProcessRunner, processProblem } from '@holdfast/ports';
import {
  IMAGE_PULL_TIMEOUT_MS,
  IMAGE_RUNTIMES,
  type ImageReport,
  type ImageRequest,
} from '@holdfast/protocol';
import { RequestFields } from '../control/request-fields.ts';
import { encodeJson } from '../join/join-requests.ts';
import { readPeerObject } from '../member/peer-json.ts';

export interface ImagePullerOptions {
  readonly self: string;
  /** Runs programs in the environment of the resource agents, so that both use the same storage and credentials. */
  readonly runner: Pick<ProcessRunner, 'run'>;
  /** Queries another node. Rejects if it does not respond. */
  readonly queryPeer: (member: string, bytes: Uint8Array) => Promise<Uint8Array>;
  /** How long a request waits for a pull before it reports `pulling`. @default 2000 */
  readonly waitMs?: number;
}

const INSPECT_TIMEOUT_MS = 30_000;
/** Matches an image reference. The first character keeps the runtime from reading it as an option. */
const IMAGE = /^\w\S*$/;

/** Parses the body of a request for an image. @throws HoldfastError REQUEST_INVALID */
export function readImageRequest(body: unknown): ImageRequest {
  const fields = new RequestFields(body);
  return {
    node: fields.text('node'),
    runtime: fields.oneOf('runtime', IMAGE_RUNTIMES),
    image: fields.text('image'),
    pull: fields.flag('pull', false),
  };
}

/** Pulls container images outside any transition, so that a download never delays recovery. */
export class ImagePuller {
  readonly #options: ImagePullerOptions;
  /** The pulls in progress. A result is not kept, because the image may be published or removed at any time. */
  readonly #running = new Map<string, Promise<ImageReport>>();

  constructor(options: ImagePullerOptions) {
    this.#options = options;
  }

  /** Starts or awaits a pull on the node that the request names. */
  async request(request: ImageRequest): Promise<ImageReport> {
    const { self, queryPeer } = this.#options;
    if (request.node === self) return this.#onThisHost(request);
    try {
      const { state, problem } = readPeerObject(await queryPeer(request.node, encodeJson(request)));
      if (state === 'present' || state === 'pulling') return { state };
      if (state === 'failed') return { state, problem: String(problem) };
      return { state: 'unknown', problem: 'the version on that node cannot pull images in advance' };
    } catch {
      return { state: 'unknown', problem: 'the node did not respond' };
    }
  }

  /** Handles a peer's request. @throws HoldfastError FRAME_MALFORMED, REQUEST_INVALID */
  async handleRequest(bytes: Uint8Array): Promise<Uint8Array> {
    return encodeJson(await this.#onThisHost(readImageRequest(readPeerObject(bytes))));
  }

  #onThisHost(request: ImageRequest): Promise<ImageReport> {
    const key = `${request.runtime} ${request.pull} ${request.image}`;
    const running = this.#running.get(key) ?? this.#provide(request).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return new Promise<ImageReport>((resolve, reject) => {
      const timer = setTimeout(() => resolve({ state: 'pulling' }), this.#options.waitMs ?? 2000);
      void running.finally(() => clearTimeout(timer)).then(resolve, reject);
    });
  }

  /** Like the resource agents, pulls only an image that is absent, even if its tag has moved in the registry. */
  async #provide({ runtime, image, pull }: ImageRequest): Promise<ImageReport> {
    if (!IMAGE.test(image)) return { state: 'failed', problem: 'invalid image name' };
    const run = (timeoutMs: number, ...args: string[]) =>
      this.#options.runner
        .run({ file: runtime, args: [...args, image], environment: {}, timeoutMs })
        .then(processProblem);
    const absent = await run(INSPECT_TIMEOUT_MS, 'image', 'inspect');
    if (absent === undefined) return { state: 'present' };
    if (!pull) return { state: 'failed', problem: `${absent}; allow_pull is not set` };
    const problem = await run(IMAGE_PULL_TIMEOUT_MS, 'pull', '--quiet');
    return problem === undefined ? { state: 'present' } : { state: 'failed', problem };
  }
}
