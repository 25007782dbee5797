import { argumentsOf } from "@quorate/programs";
import { getFormatOptions } from "@quorate/sdk/internal";
import { type AnnouncedLink, isDraw, parseLinkFile } from "@quorate/sdk/internal/links";
import type { RequestDraft } from "../draft.ts";

/** What a form takes from the link that its result is for. */
export function bindLink({ announcement, file }: Pick<AnnouncedLink, "announcement" | "file">): Partial<RequestDraft> {
  const { program, name, settings, mapping, keepLines, skipLines } = announcement;
  const reading = {
    ...getFormatOptions({ mapping }),
    ...(keepLines && { keepLines }),
    ...(skipLines && { skipLines }),
  };

  return {
    link: { hash: parseLinkFile(file).hash, file, mapping, reading },
    args: argumentsOf(settings).join("\n"),
    label: name,
    reading,
    drawName: isDraw(program) ? name : undefined,
  };
}
