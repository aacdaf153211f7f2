import { codec } from '@holdfast/model';
import { type ProcessRunner, processProblem } from '@holdfast/ports';
import {
  IMAGE_PULL_TIMEOUT_MS,
  IMAGE_RUNTIMES,
  type ImageReport,
  type ImageRequest,
} from '@holdfast/protocol';
import { RequestFields } from '../control/request-fields.ts';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';

export interface ImagePullerOptions {
  /** Runs programs in the environment of the resource agents, so that both use the same storage and credentials. */
  readonly runner: Pick<ProcessRunner, 'run'>;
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

const { lenient, oneOf, optional, string } = codec;

const SERVICE: PeerService<ImageRequest, ImageReport> = {
  protocol: '/holdfast/image/1',
  request: { decode: readImageRequest },
  response: lenient({ state: oneOf('present', 'pulling', 'failed'), problem: optional(string(0, Infinity)) }),
  timeoutMs: () => 6000,
};

/** Pulls container images outside any transition, so that a download never delays recovery. */
export class ImagePuller {
  readonly #options: ImagePullerOptions;
  /** The pulls in progress. A result is not kept, because the image may be published or removed at any time. */
  readonly #running = new Map<string, Promise<ImageReport>>();
  readonly #client: PeerServiceClient<ImageRequest, ImageReport>;

  constructor(services: PeerServices, options: ImagePullerOptions) {
    this.#options = options;
    this.#client = services.offer(SERVICE, (request) => this.#onThisHost(request));
  }

  /** Starts or awaits a pull on the node that the request names. */
  async request(request: ImageRequest): Promise<ImageReport> {
    const report = await this.#client.ask(request.node, request);
    return report ?? { state: 'unknown', problem: 'the node did not respond' };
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
