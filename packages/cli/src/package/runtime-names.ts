/** The values of `--runtime`, for the help. They're spelled out, or every job command would load the runtimes' code. */
export const runtimeNames: string = "lua, python, ruby, sqlite, python-3.11, python-3.13, js or wasi";
