import { FatalError, installPolyfills, isQuorateError, RetryableError } from "@quorate/core/internal";

/** Defines what a custom element checks and how it renders the result. */
export type CheckElementParts<Options, Checked> = {
  /** Used in its event names: `quorate-<name>-checked` and `quorate-<name>-problem`. */
  readonly name: string;
  /** The name of its input property and attribute, also used in messages. */
  readonly thing: string;
  readonly check: (given: unknown, options: Options) => Promise<Checked>;
  readonly show: (checked: Checked) => readonly Node[];
};

/**
 * An element's JSX props for React: `Own` are its properties, and `Events` the events it fires. React 19 sets both
 * directly. In React 18, use a `ref`.
 */
export type CheckElementProps<
  Element extends HTMLElement,
  Own extends keyof Element,
  Events extends keyof HTMLElementEventMap,
> = Readonly<Partial<Pick<Element, Own | "id" | "className" | "hidden" | "lang" | "slot" | "title">>> & {
  readonly [E in Events as `on${E}`]?: ((event: HTMLElementEventMap[E]) => void) | undefined;
} & {
  /** The URL to load the input from, instead of a file. */
  readonly src?: string | undefined;
  /** Includes custom properties such as `--quorate-ink`. */
  readonly style?: Readonly<Record<string, string | number | undefined>> | undefined;
  readonly key?: string | number | bigint | null | undefined;
  readonly ref?: ((element: Element | null) => unknown) | { readonly current: Element | null } | null | undefined;
};

/** Follows the page's `color-scheme`. */
const styleText = `
:host {
  display: block;
  container-type: inline-size;
  font: 400 1rem/1.5 var(--quorate-font, system-ui, sans-serif);
  color: var(--quorate-ink, light-dark(#1d2326, #e9edee));
}
* { box-sizing: border-box; }
.card {
  display: grid;
  gap: 1rem;
  padding: 1.25rem;
  background: var(--quorate-surface, light-dark(#fff, #1a2124));
  border: 1px solid var(--quorate-line, light-dark(#dcd8ce, #2f3a3e));
  border-radius: 12px;
  overflow-wrap: anywhere;
}
h2, h3, p, ul, dl, dd { margin: 0; padding: 0; }
h2 { font-size: 1.25rem; line-height: 1.3; }
h3 { font-size: 1rem; }
ul { list-style: none; display: grid; gap: .75rem; }
li { display: grid; grid-template-columns: 1.5rem 1fr; gap: .5rem; }
.soft { color: var(--quorate-ink-soft, light-dark(#4d565b, #a9b5b9)); font-size: .875rem; }
.verdict { padding: .75rem 1rem; border-radius: 8px; background: var(--quorate-wash, light-dark(#efede7, #141a1c)); }
.yes { background: var(--quorate-good-wash, light-dark(#e2f1e5, #173324)); }
.refused { background: var(--quorate-bad-wash, light-dark(#fbe5e2, #3d1f1d)); }
.untrusted, .unspecified, .unanchored, .unknown, .forgeable { background: var(--quorate-warn-wash, light-dark(#fbeed3, #382a10)); }
pre { margin: 0; overflow: auto; max-height: 20rem; white-space: pre-wrap; overflow-wrap: anywhere; }
code, pre { font-family: ui-monospace, monospace; font-size: .875em; overflow-wrap: anywhere; }
.body, dl { display: grid; gap: .75rem; }
.body:empty, .soft:empty, [hidden] { display: none; }
dt { font-weight: 600; }
input[type="file"] { font: inherit; max-width: 100%; }
:focus-visible { outline: 2px solid var(--quorate-focus, light-dark(#0b57d0, #8ab4f8)); outline-offset: 2px; }
summary { cursor: pointer; font-weight: 600; }
details > * + * { margin-top: .75rem; }
`;

/**
 * Creates a custom element class that takes an input or asks for a file, checks it, and shows the result. It needs no
 * framework, and its styles are encapsulated. The class is created on demand because Node imports these modules too.
 */
export function makeCheckElement<Options extends object, Checked>(
  parts: CheckElementParts<Options, Checked>,
): CustomElementConstructor {
  installPolyfills();

  const { name, thing } = parts;
  const Class = class extends HTMLElement {
    /** Frameworks without property support set these as attributes. */
    static readonly observedAttributes: readonly string[] = ["options", "src", thing];
    checker: (given: unknown, options: Options) => Promise<Checked> = parts.check;
    #options: Options | undefined;
    /** A copy, because pages may mutate their options and set the same object again. */
    #optionsChecked: unknown;
    #given: unknown;
    #checked: Checked | undefined;
    /** Only the newest check may show its result. */
    #run = 0;
    readonly #body: HTMLElement;
    readonly #status: HTMLElement;
    readonly #picker: HTMLElement;

    constructor() {
      super();
      const root = this.attachShadow({ mode: "open" });
      // A constructed style sheet works even if the page's CSP forbids inline styles.
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(styleText);
      root.adoptedStyleSheets = [sheet];

      const card = element("section", { className: "card" });
      card.setAttribute("aria-label", `Check of a ${thing}`);
      this.#body = element("div", { className: "body" });
      this.#status = element("p", { className: "soft" });
      this.#status.setAttribute("role", "status");
      this.#picker = this.#makePicker();
      card.append(this.#picker, this.#status, this.#body);
      root.append(card);
    }

    connectedCallback(): void {
      // Properties set before this script loaded shadow the class's accessors.
      const own = this as unknown as Record<string, unknown>;
      for (const name of ["options", thing]) {
        if (!Object.hasOwn(this, name)) continue;
        const value = own[name];
        delete own[name];
        own[name] = value;
      }
    }

    get options(): Options | undefined {
      return this.#options;
    }

    set options(options: Options | undefined) {
      // A re-render passes new objects with the same values.
      const isSame = isDeepEqual(options, this.#optionsChecked);
      this.#options = options;
      this.#optionsChecked = copy(options);
      if (!isSame) void this.check();
    }

    get given(): unknown {
      return this.#given;
    }

    set given(given: unknown) {
      this.#picker.hidden = given !== undefined && given !== null;
      this.#take(given);
    }

    #take(given: unknown): void {
      const isSame = isDeepEqual(given, this.#given);
      this.#given = given;
      if (!isSame) void this.check();
    }

    get checked(): Checked | undefined {
      return this.#checked;
    }

    attributeChangedCallback(attribute: string, _: string | null, text: string | null): void {
      if (text === null) return;
      if (attribute === "src") {
        // The verdict on the previous file says nothing about this one.
        this.#take(undefined);
        void this.#load(text);
        return;
      }
      try {
        const value = JSON.parse(text) as object;
        if (attribute === "options") this.options = value as Options;
        else this.given = value;
      } catch (cause) {
        const why = `"${attribute}" arrived as text that isn't JSON. Set it as a property of the element. React 19 and later do that for you. In older versions, use a ref.`;
        this.#reportProblem(new FatalError("ACCEPTS_INVALID", why, { cause }));
      }
    }

    async #load(address: string): Promise<void> {
      try {
        const response = await fetch(address);
        if (!response.ok) throw new Error(`status ${response.status}`);
        const text = await response.text();
        // Many hosts respond to a missing file with an HTML page and status 200.
        if (text.trimStart().startsWith("<")) throw new Error("a web page");
        if (address === this.getAttribute("src")) this.given = text;
      } catch (cause) {
        if (address !== this.getAttribute("src")) return;
        this.#reportProblem(new RetryableError("FILE_UNREACHABLE", `${address} can't be loaded.`, { cause }));
      }
    }

    /** Shows why nothing can be checked. */
    #reportProblem(error: unknown): void {
      this.#run += 1;
      this.#checked = undefined;
      this.#body.replaceChildren();
      this.#status.textContent = `The ${thing} can't be checked. ${isQuorateError(error) ? error.message : "Try again."}`;
      this.dispatchEvent(new CustomEvent(`quorate-${name}-problem`, { detail: error, bubbles: true, composed: true }));
    }

    #makePicker(): HTMLElement {
      const label = element("label", { className: "soft" });
      const input = element("input", { type: "file", accept: ".json,application/json" });
      input.addEventListener("change", () => {
        const [file] = input.files ?? [];
        if (file === undefined) return;
        void file.text().then((text) => this.#take(text));
      });
      label.append(`${thing[0]?.toUpperCase()}${thing.slice(1)} to check `, input);
      return label;
    }

    async check(): Promise<void> {
      this.#run += 1;
      const run = this.#run;
      const options = this.#options;
      this.#checked = undefined;
      this.#body.replaceChildren();

      const hasInput = this.#given !== undefined && this.#given !== null;
      if (options === undefined || !hasInput) {
        this.#status.textContent = hasInput
          ? `The ${thing} can't be checked yet: this element has no \`options\`.`
          : "";
        return;
      }

      this.#status.textContent = `Checking the ${thing}, here and on chain…`;
      let checked: Checked;
      try {
        checked = await this.checker(this.#given, options);
      } catch (error) {
        if (run === this.#run) this.#reportProblem(error);
        return;
      }

      if (run !== this.#run) return;
      this.#checked = checked;
      this.#status.textContent = "";
      this.#body.replaceChildren(...parts.show(checked));
      this.dispatchEvent(
        new CustomEvent<Checked>(`quorate-${name}-checked`, { detail: checked, bubbles: true, composed: true }),
      );
    }
  };
  Object.defineProperty(Class.prototype, thing, Object.getOwnPropertyDescriptor(Class.prototype, "given") ?? {});
  return Class;
}

/** Copies plain objects and arrays, as deeply as {@link isDeepEqual} compares them. */
function copy(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copy);
  if (typeof value !== "object" || value === null || "request" in value) return value;
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, copy(member)]));
}

/** Compares options or inputs by value. Functions are ignored, and stateful objects are compared by identity. */
function isDeepEqual(a: unknown, b: unknown): boolean {
  if (a === b || (typeof a === "function" && typeof b === "function")) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  // A chain client contains functions and connections.
  if ("request" in a || "request" in b) return false;
  const read = (from: object, key: string): unknown => (from as Readonly<Record<string, unknown>>)[key];
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].every((key) => isDeepEqual(read(a, key), read(b, key)));
}

/** Creates a DOM element with the given properties. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
): HTMLElementTagNameMap[Tag] {
  return Object.assign(document.createElement(tag), properties);
}
