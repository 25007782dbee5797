/** The values of `--runtime`, for the help. They're spelled out, or every job command would load the runtimes' code. */
export const runtimeNames: string = "lua, python, ruby, sqlite, js or wasi";
