export type OutputStream = NodeJS.WritableStream & { readonly isTTY?: boolean };

/** Buffers output until `release` is called, so that two sets of scenarios can run at once without interleaving. */
export function bufferOutput(out: OutputStream): {
  readonly out: Pick<OutputStream, "write" | "isTTY">;
  release(): void;
} {
  let held: string[] | undefined = [];
  return {
    out: {
      isTTY: out.isTTY === true,
      write(text: string | Uint8Array) {
        if (held === undefined) return out.write(text);
        held.push(String(text));
        return true;
      },
    },
    release() {
      for (const text of held ?? []) out.write(text);
      held = undefined;
    },
  };
}
