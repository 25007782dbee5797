import { setTimeout } from "node:timers/promises";

/** A browser for pages without scripts: it keeps cookies by path, follows redirects and submits forms. */
export class FormBrowser {
  url = "";
  html = "";
  response: Response = new Response();
  /** The bodies that it has received, in bytes. */
  downloaded = 0;
  /** Sent with every request. */
  headers: Record<string, string> = {};
  readonly #cookies = new Map<string, { readonly pair: string; readonly path: string }>();

  /** The page's heading. */
  get title(): string {
    return /<h1>(.*?)<\/h1>/.exec(this.html)?.[1]?.replaceAll("&#39;", "'") ?? "";
  }

  /** Another browser with the same page, and with a copy of the cookies whose names match. */
  copy(names: RegExp = /./): FormBrowser {
    const copy = Object.assign(new FormBrowser(), { url: this.url, html: this.html });
    for (const [key, cookie] of this.#cookies) if (names.test(cookie.pair)) copy.#cookies.set(key, cookie);
    return copy;
  }

  async open(url: string = this.url, headers: Record<string, string> = {}, body?: URLSearchParams): Promise<void> {
    const { pathname } = new URL(url);
    const sent = [...this.#cookies.values()].filter(({ path }) => pathname.startsWith(path));
    const cookie = sent.map(({ pair }) => pair).join("; ");

    this.url = url;
    this.response = await fetch(url, {
      redirect: "manual",
      headers: { ...this.headers, ...headers, cookie },
      ...(body && { method: "POST", body }),
    });
    this.html = await this.response.text();
    this.downloaded += Buffer.byteLength(this.html);

    for (const line of this.response.headers.getSetCookie()) {
      const [pair = ""] = line.split(";");
      const path = /; path=([^;]+)/i.exec(line)?.[1] ?? pathname.slice(0, pathname.lastIndexOf("/"));
      const key = `${path} ${pair.split("=")[0]}`;
      if (pair.endsWith("=")) this.#cookies.delete(key);
      else this.#cookies.set(key, { pair, path });
    }

    const location = this.response.headers.get("location");
    if (location !== null) await this.open(new URL(location, url).href);
  }

  /** Reloads the page for as long as it asks for that. */
  async followRefreshes(): Promise<void> {
    while (this.response.headers.has("refresh")) {
      await setTimeout(Number(this.response.headers.get("refresh")) * 1_000);
      await this.open();
    }
  }

  /** Submits the page's form, with its hidden fields. */
  async submit(fields: Record<string, string>, headers?: Record<string, string>): Promise<void> {
    const inputs = this.html.matchAll(/type="hidden" name="(.*?)" value="(.*?)"/g);
    const hidden = Object.fromEntries(Array.from(inputs, ([, name, value]) => [name, value]));
    const action = /<form [^>]*action="(.*?)"/.exec(this.html)?.[1] ?? this.url;
    await this.open(action, headers, new URLSearchParams({ ...hidden, ...fields }));
  }
}
