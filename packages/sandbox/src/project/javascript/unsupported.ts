import { trace, withCode } from "./engine.ts";

/** Any value is asked for these, to see what kind of object it is. */
const PROBES: readonly PropertyKey[] = ["then", "toJSON"];

/**
 * Stands in for what the sandbox lacks. Libraries take members from a module, extend its classes and wrap its
 * functions when they load, so all of that works. It throws when it's called, or used as a value.
 */
export function createUnsupported(name: string, known: object = {}): object {
  function refuse(): never {
    trace("unsupported", name);
    throw withCode(new Error(`${name} isn't available in the sandbox.`), "ERR_FEATURE_UNAVAILABLE_ON_PLATFORM");
  }

  return new Proxy(Object.assign(refuse, known), {
    get(target, key, standIn) {
      // Compiled imports would otherwise copy the members that it lists.
      if (key === "__esModule") return true;
      if (key === "default") return standIn;
      if (key === Symbol.toPrimitive) return refuse;
      if (typeof key === "symbol" || key in target || PROBES.includes(key)) return Reflect.get(target, key);
      return createUnsupported(`${name}.${key}`);
    },
  });
}

/** Adds stand-ins to a module, for functions that would otherwise fail without a name. */
export function withUnsupported<Module extends object>(name: string, module: Module, members: string): Module {
  const missing = members.split(" ").map((member) => [member, createUnsupported(`${name}.${member}`)]);
  return Object.assign(module, Object.fromEntries(missing));
}
