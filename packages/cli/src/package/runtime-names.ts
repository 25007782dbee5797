import { languages } from "@quorate/runtimes";

/** The values of `--runtime`, for the help. */
export const runtimeNames: string = [...languages.map(({ name }) => name), "js or wasi"].join(", ");
