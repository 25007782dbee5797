import { languages } from "@quorate/runtimes";

/** What `--runtime` takes, for people. */
export const runtimeNames: string = [...languages.map(({ name }) => name), "js or wasi"].join(", ");
