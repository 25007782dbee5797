// ES modules run as functions, because a package has too few files and names for them. An import is a variable of the
// importer, which the exporter sets whenever its own changes. That keeps bindings live, and as fast as any variable.
import type { Bindings } from "../types.ts";
import { createUnsupported } from "./unsupported.ts";

type Listener = () => void;

/** An export, followed to its origin. */
type Binding = { read(): unknown; watch(listener: Listener): void };

/** Anything that an ES module can import. */
export type Linkable = {
  /** Evaluates it once. Returns a promise if it or one of its imports has a top-level `await`. */
  run(): Promise<unknown> | undefined;
  getNamespace(): object;
};

/** What a compiled module calls. */
type Hooks = {
  bind(setters: readonly ((value: unknown) => void)[], getters: readonly (() => unknown)[]): void;
  update(locals: readonly number[], value: unknown): unknown;
};

type Source = {
  find(specifier: string): Linkable;
  /** Returns a generator function that pauses after its declarations are hoisted, or else an async function. */
  compile(hooks: Hooks): unknown;
};

/** CommonJS, JSON or one of Node's modules. Its exports are only known once it has run. */
export class ForeignModule implements Linkable {
  readonly #load: () => unknown;
  readonly #builtinName: string | undefined;
  readonly #listeners: Listener[] = [];
  #loaded: { readonly exports: unknown; readonly named: object } | undefined;
  #namespace: object | undefined;

  constructor(load: () => unknown, builtinName: string | undefined) {
    this.#load = load;
    this.#builtinName = builtinName;
  }

  run(): undefined {
    if (this.#loaded !== undefined) return;

    const exports = this.#load();
    // As in Node, later changes to CommonJS exports don't show.
    const named = Object.create(Object(exports), Object.getOwnPropertyDescriptors(Object(exports)));
    this.#loaded = { exports, named: this.#builtinName === undefined ? named : exports };
    for (const listener of this.#listeners) listener();
  }

  listNames(): string[] {
    return this.#loaded === undefined ? [] : [...Object.keys(Object(this.#loaded.exports)), "default"];
  }

  findExport(name: string): Binding {
    const read = (): unknown => {
      if (this.#loaded === undefined) return undefined;
      if (name === "*") return this.getNamespace();
      if (name === "default") return this.#loaded.exports;

      const value = Reflect.get(this.#loaded.named, name, this.#loaded.exports);
      return value === undefined && this.#builtinName ? createUnsupported(`${this.#builtinName}.${name}`) : value;
    };
    return { read, watch: (listener) => this.#listeners.push(listener) };
  }

  getNamespace(): object {
    // A stand-in has no list of its members.
    const fallback = this.#builtinName === undefined ? null : (this.#loaded?.exports as object);
    this.#namespace ??= fillNamespace(Object.create(fallback), this);
    return this.#namespace;
  }
}

export class EsModule implements Linkable {
  readonly #file: string;
  readonly #bindings: Bindings;
  readonly #source: Source;
  readonly #exports: ReadonlyMap<string, number>;
  readonly #listeners: Listener[][] = [];
  #requested: readonly (EsModule | ForeignModule)[] | undefined;
  #setters: Parameters<Hooks["bind"]>[0] = [];
  #getters: Parameters<Hooks["bind"]>[1] = [];
  #refreshers: readonly Listener[] = [];
  #runBody: (() => Promise<unknown> | undefined) | undefined;
  #outcome: { waiting?: Promise<unknown> | undefined; error?: unknown } | undefined;
  #namespace: object | undefined;
  #hasBegun = false;

  constructor(file: string, bindings: Bindings, source: Source) {
    this.#file = file;
    this.#bindings = bindings;
    this.#source = source;
    this.#exports = new Map(bindings.exports);
  }

  run(): Promise<unknown> | undefined {
    const unlinked = new Set<EsModule>();
    this.#collect(unlinked);
    for (const module of unlinked) module.#link();
    return this.#evaluate();
  }

  listNames(seen: Set<EsModule> = new Set()): string[] {
    if (seen.has(this)) return [];
    seen.add(this);

    const { reexports, stars } = this.#bindings;
    const starred = stars.flatMap((request) => this.#get(request).listNames(seen)).filter((name) => name !== "default");
    return [...this.#exports.keys(), ...reexports.map(([name]) => name), ...starred];
  }

  findExport(name: string): Binding | undefined {
    if (name === "*") return { read: () => this.getNamespace(), watch() {} };

    const foreign: Binding[] = [];
    const found = this.#search(name, new Set(), foreign);
    if (found !== undefined || foreign.length === 0) return found;

    return {
      read: () => foreign.map((binding) => binding.read()).find((value) => value !== undefined),
      watch(listener) {
        for (const binding of foreign) binding.watch(listener);
      },
    };
  }

  getNamespace(): object {
    this.#namespace ??= fillNamespace(Object.create(null), this);
    return this.#namespace;
  }

  /** @param foreign Receives what `export *` may give from CommonJS. */
  #search(name: string, seen: Set<EsModule>, foreign: Binding[]): Binding | undefined {
    if (seen.has(this)) return undefined;
    seen.add(this);

    const local = this.#exports.get(name);
    if (local !== undefined) {
      const listeners = this.#listeners[local] ?? [];
      this.#listeners[local] = listeners;
      return { read: () => this.#readLocal(local), watch: (listener) => listeners.push(listener) };
    }

    const reexport = this.#bindings.reexports.find(([exported]) => exported === name);
    if (reexport !== undefined) return this.#get(reexport[1]).findExport(reexport[2]);

    for (const module of name === "default" ? [] : this.#bindings.stars.map((request) => this.#get(request))) {
      if (module instanceof ForeignModule) foreign.push(module.findExport(name));
      const found = module instanceof EsModule ? module.#search(name, seen, foreign) : undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #readLocal(local: number): unknown {
    try {
      return this.#getters[local]?.();
    } catch {
      // Its declaration hasn't run yet.
      return undefined;
    }
  }

  #get(request: number): EsModule | ForeignModule {
    return this.#requested?.[request] as EsModule | ForeignModule;
  }

  /** Finds the modules that are new to the program. */
  #collect(unlinked: Set<EsModule>): void {
    if (this.#runBody !== undefined || unlinked.has(this)) return;

    unlinked.add(this);
    this.#requested = this.#bindings.requests.map(
      (specifier) => this.#source.find(specifier) as EsModule | ForeignModule,
    );
    for (const module of this.#requested) if (module instanceof EsModule) module.#collect(unlinked);
  }

  #link(): void {
    const { imports, requests, isAsync } = this.#bindings;
    this.#refreshers = imports.map(([request, name], index) => {
      const binding = this.#get(request).findExport(name);
      if (binding === undefined)
        throw new SyntaxError(
          `The module '${requests[request]}' has no export named '${name}', which ${this.#file} imports`,
        );

      const refresh = (): void => this.#setters[index]?.(binding.read());
      binding.watch(refresh);
      return refresh;
    });

    const body = this.#source.compile({
      bind: (setters, getters) => {
        [this.#setters, this.#getters] = [setters, getters];
        if (isAsync) this.#refresh();
      },
      update: (locals, value) => {
        for (const local of locals) for (const listener of this.#listeners[local] ?? []) listener();
        return value;
      },
    });
    if (isAsync) {
      this.#runBody = () => (body as () => Promise<unknown>)();
      return;
    }

    const steps = (body as () => Generator)();
    steps.next();
    this.#runBody = () => {
      this.#hasBegun = true;
      // What `export *` takes from CommonJS is only known now.
      if (this.#namespace !== undefined) fillNamespace(this.#namespace, this);
      this.#refresh();
      steps.next();
      return undefined;
    };
  }

  #refresh(): void {
    for (const refresh of this.#refreshers) refresh();
  }

  #evaluate(): Promise<unknown> | undefined {
    if (this.#outcome !== undefined) {
      if ("error" in this.#outcome) throw this.#outcome.error;
      // In a cycle, its functions can be called before its body runs.
      if (!this.#hasBegun) this.#refresh();
      return this.#outcome.waiting;
    }

    const outcome: { waiting?: Promise<unknown> | undefined; error?: unknown } = {};
    this.#outcome = outcome;
    try {
      const started = (this.#requested ?? []).map((module) =>
        module instanceof EsModule ? module.#evaluate() : module.run(),
      );
      const waits = started.filter((waiting) => waiting !== undefined);
      outcome.waiting = waits.length === 0 ? this.#runBody?.() : Promise.all(waits).then(this.#runBody);
    } catch (error) {
      outcome.error = error;
      throw error;
    }
    return outcome.waiting;
  }
}

function fillNamespace(namespace: object, module: EsModule | ForeignModule): object {
  for (const name of Object.keys(namespace)) Reflect.deleteProperty(namespace, name);
  for (const name of [...new Set(module.listNames())].sort()) {
    const binding = module.findExport(name);
    if (binding !== undefined)
      Object.defineProperty(namespace, name, { get: binding.read, enumerable: true, configurable: true });
  }
  return Object.defineProperty(namespace, Symbol.toStringTag, { value: "Module" });
}
