import type { CertificateWording } from "../wording/wording.ts";

/** Unix seconds as a date and time in UTC. */
export function formatTime(time: number, { locale }: CertificateWording): string {
  return new Intl.DateTimeFormat(locale, { dateStyle: "long", timeStyle: "short", timeZone: "UTC" }).format(
    time * 1_000,
  );
}
