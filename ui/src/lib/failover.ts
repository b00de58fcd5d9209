// Chooses the server for a page's requests. They go to the page's own server, its home, until that one is dead, frozen or
// cut off, and then to another server of the directory.
//
// A slow response alone moves nothing, because the cause may be a weak signal or a busy cluster. It starts a search: a
// race of readiness probes in which the current server has a head start.
import { type Directory, isOrigin } from "./directory";
import { isFromNode } from "./node";
import { growing } from "./timeout";

export interface Deps {
  fetch(url: string, init: RequestInit): Promise<Response>;
  later(ms: number, work: () => void): () => void; // returns a function that cancels work
  now(): number; // monotonic, in milliseconds
  /** moved reports that requests go to another server from now on. */
  moved?(): void;
  /** stranded reports whether the page has repeatedly reached no server. */
  stranded?(isStranded: boolean): void;
}

/** Detour describes a request that another server has taken in place of the page's home. */
export interface Detour {
  home: string; // its name
  isHomeSilent: boolean; // otherwise it responds, but cannot get decisions
}

// These two times grow with the round trip, so that a weak signal causes no further searches.
const minPatience = 600; // with a silent server, before a search
const minHeadStart = 300; // of a probe, before the next server gets one
const probeTimeout = 1000; // grows while no server responds
const maxPause = 16_000; // between searches. 1,500 open pages then send a server under 100 probes per second.
const maxBalancedCopies = 3; // of a request, including the first
// Only its sender may repeat an older change. The page may have been frozen while another user has signed in.
const maxChangeAge = 5000;
const probePath = "/readyz?decide";

export class Failover {
  private directory: Directory = {};
  private current: string;
  private homeName: string | undefined;
  private isHomeSilent = false;
  private misses = 0; // requests and searches that have reached no server, since the last response to a request
  private roundTrip = 0; // of the last probe, or of a faster request since
  private search: Promise<string | undefined> | undefined;
  private recovery: Promise<string> | undefined;

  /** home is the URL of the page's own server. A request needs the other servers only once loaded has resolved. */
  constructor(private readonly deps: Deps, private readonly home = "", private readonly loaded?: Promise<unknown>) {
    this.current = home;
  }

  /** learn replaces the directory. start names the server that has sent the page because its home has not. */
  learn(directory: Directory, start?: string): void {
    this.directory = directory;
    this.homeName = directory.servers?.find(({ url }) => url === this.home)?.name ?? this.homeName;
    this.current = directory.servers?.find(({ name, url }) => name === start && this.urls().includes(url))?.url ?? this.current;
    if (start && !this.isAtHome) this.isHomeSilent = true;
  }

  get isAtHome(): boolean {
    return this.current === this.home;
  }

  /** detourTo returns undefined unless a node is another server than the page's home. */
  detourTo(node: string): Detour | undefined {
    return this.homeName && this.homeName !== node ? { home: this.homeName, isHomeSilent: this.isHomeSilent } : undefined;
  }

  /** socket returns the URL and the subprotocols of a WebSocket at the current server. */
  socket(path: string): [url: string, protocols: string[]] {
    return [this.address(this.current, path), isOrigin(this.current) ? ["hadir-failover", this.directory.token ?? ""] : []];
  }

  /**
   * ask is like fetch, for a request that is safe to repeat. It returns the first response of a server that can serve
   * the request. If none can, it returns the failure of the first server that has sent one.
   */
  ask(path: string, init: RequestInit): Promise<Response> {
    return new Promise((resolve, reject) => {
      const tried: string[] = [];
      const failed: string[] = [];
      let failure: Response | undefined;
      let error: unknown = new TypeError("no server has accepted the session");
      let isSettled = false;
      const isChange = init.method === "POST";
      const deadline = isChange ? this.deps.now() + maxChangeAge : Infinity;
      const mayRepeat = (): boolean => !init.signal?.aborted && this.deps.now() < deadline;

      const settle = (response: Response | undefined): void => {
        isSettled = true;
        stopWatch();
        this.noteReached(response !== undefined && isAnswer(response));
        if (response) resolve(response);
        else reject(error);
      };
      const attempt = async (url: string): Promise<void> => {
        tried.push(url);
        const response = await this.send(url, path, init).catch((cause: unknown) => void (error = cause));
        // Nobody can sign in through another origin, so its 401 counts as no response.
        const isRefused = response?.status === 401 && isOrigin(url);
        if (response && isAnswer(response) && response.status < 500 && !isRefused) {
          if (isSettled) return;
          if (failed.includes(this.current)) this.move(url);
          return settle(response);
        }
        await this.loaded;
        if (isSettled) return;
        failed.push(url);
        if (response && !isRefused && (!failure || (!isAnswer(failure) && isAnswer(response)))) failure = response;
        const next = mayRepeat() ? this.urls().find((other) => !tried.includes(other)) : undefined;
        if (next !== undefined) void attempt(next);
        else if (failed.length === tried.length) settle(failure);
      };
      const stopWatch = this.watch((ready) => {
        const repeats = ready && this.directory.is_balanced && isChange && tried.length < maxBalancedCopies;
        if (mayRepeat() && (repeats || !tried.includes(this.current))) void attempt(this.current);
      });
      void attempt(this.current);
    });
  }

  /**
   * watch searches for a better server while a response is overdue, until the returned function is called. After each
   * search, it calls searched with the name of the node that is ready, if there is one.
   */
  watch(searched: (ready: string | undefined) => void): () => void {
    let isOver = false;
    let cancel: () => void;
    const wait = (waited: number): void => {
      const pause = Math.min(Math.max(waited, minPatience, 3 * this.roundTrip), maxPause);
      cancel = this.deps.later(pause, async () => {
        await this.loaded;
        const ready = this.urls().length > 1 || this.directory.is_balanced ? await this.seek() : undefined;
        if (!isOver) searched(ready);
        if (!isOver) wait(waited + pause);
      });
    };
    wait(0);
    return () => {
      isOver = true;
      cancel();
    };
  }

  /** recover searches until a node is ready, and returns its name. It is for a server that cannot get decisions. */
  recover(): Promise<string> {
    const searchUntilReady = async (): Promise<string> => {
      await this.loaded;
      for (let pause = 500; ; pause = Math.min(2 * pause + 500, maxPause)) {
        const ready = await this.seek();
        if (ready) return ready;
        await new Promise<void>((done) => this.deps.later(pause, done));
      }
    };
    return (this.recovery ??= searchUntilReady().finally(() => (this.recovery = undefined)));
  }

  /** returnHome moves back to the page's home if it is ready again. */
  async returnHome(): Promise<void> {
    if (!this.isAtHome && (await this.probe(this.home))?.ok) this.move(this.home);
  }

  /** urls returns the servers in the order in which they are tried. */
  private urls(): string[] {
    const { servers = [], token } = this.directory;
    const usable = servers.map(({ url }) => url).filter((url) => token || !isOrigin(url));
    // Each page starts after its own server, so that the pages of a failed server do not all go to the first one.
    const after = usable.indexOf(this.home) + 1;
    return [...new Set([this.current, ...usable.slice(after), ...usable.slice(0, after), this.home])];
  }

  /**
   * seek moves to the first server that is ready, and returns the name of its node. If none is ready, it moves to one
   * that responds, because that one can queue check-ins.
   */
  private seek(): Promise<string | undefined> {
    const race = (resolve: (ready: string | undefined) => void): void => {
      const urls = this.urls();
      const waiting = [...urls];
      const responses = new Map<string, Response | undefined>();
      let cancel: (() => void) | undefined;
      let isSettled = false;
      const probeNext = async (): Promise<void> => {
        cancel?.();
        const url = waiting.shift();
        if (url === undefined) return;
        cancel = this.deps.later(Math.max(minHeadStart, 1.5 * this.roundTrip), () => void probeNext());
        const response = await this.probe(url);
        responses.set(url, response);
        if (isSettled) return;
        if (!response?.ok && responses.size < urls.length) return probeNext();

        isSettled = true;
        cancel();
        const best = response?.ok ? url : urls.find((other) => responses.get(other));
        if (best === undefined) this.noteReached(false);
        else this.move(best);
        resolve((response?.ok && response.headers.get("X-Hadir-Node")) || undefined);
      };
      void probeNext();
    };
    return (this.search ??= new Promise(race).finally(() => (this.search = undefined)));
  }

  /** probe returns undefined unless a node responds in time. */
  private async probe(url: string): Promise<Response | undefined> {
    const timeout = new AbortController();
    const cancel = this.deps.later(growing(probeTimeout, this.misses) + 2 * this.roundTrip, () => timeout.abort());
    const response = await this.send(url, probePath, { signal: timeout.signal }).catch(() => undefined);
    cancel();
    return response && isFromNode(response) ? response : undefined;
  }

  private async send(url: string, path: string, init: RequestInit): Promise<Response> {
    const { token, lang } = this.directory;
    const headers = new Headers(init.headers);
    if (isOrigin(url) && path !== probePath) { // Without these headers, a probe needs no preflight.
      headers.set("Authorization", `Bearer ${token}`);
      if (lang) headers.set("Accept-Language", lang);
    }
    if (url === this.home) this.isHomeSilent = true;
    const start = this.deps.now();
    const response = await this.deps.fetch(this.address(url, path), { ...init, headers });
    const took = this.deps.now() - start;
    if (path === probePath || took < this.roundTrip) this.roundTrip = took;
    if (url === this.home) this.isHomeSilent = !isAnswer(response);
    return response;
  }

  private address(url: string, path: string): string {
    if (!isOrigin(url)) return url + path;
    return `${url}${path.replace(/#.*/, "")}${path.includes("?") ? "&" : "?"}failover=${this.directory.origin_tag}`;
  }

  private move(url: string): void {
    if (url === this.current) return;
    this.current = url;
    this.deps.moved?.();
  }

  private noteReached(isReached: boolean): void {
    this.misses = isReached ? 0 : this.misses + 1;
    this.deps.stranded?.(this.misses > 1);
  }
}

/** isAnswer is like isFromNode, but also accepts the redirect of a navigation, whose headers the browser hides. */
const isAnswer = (response: Response): boolean => isFromNode(response) || response.type === "opaqueredirect";
