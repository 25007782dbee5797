"""`time.strftime` with the directives, flags and widths of the GNU C library."""

import functools
import re
import time

from _standard_library import UTC_FUNCTIONS

plain_strftime = UTC_FUNCTIONS["strftime"]

DIRECTIVE = re.compile(r"%([-_0^#]*)(\d*)([EO]?)(.?)", re.DOTALL)
# What the sandbox's C library knows.
PLAIN = frozenset("%aAbBcCdDeFgGhHIjmMnprRStTuUVwWxXyY")
# The width and padding of each number.
NUMBERS = {
    **dict.fromkeys("CdgHImMSUVWy", (2, "0")),
    **dict.fromkeys("ekl", (2, "_")),
    **dict.fromkeys("uw", (1, "0")),
    **dict.fromkeys("GY", (4, "0")),
    "j": (3, "0"),
    "s": (1, "_"),
}
KNOWN = PLAIN | set("klPszZ")
# What each modifier applies to. It changes nothing in the C locale.
MODIFIED = {"": KNOWN, "E": set("%cCnpPrRstTuxXyYzZ"), "O": KNOWN - set("aAcDFxXY")}


def strftime(form: str, moment: tuple | None = None, /) -> str:
    if moment is None:
        moment = time.localtime()
    if isinstance(form, str) and not is_plain(form):
        # Raises for a moment that isn't one.
        plain_strftime("", moment)
        form = DIRECTIVE.sub(lambda match: expand(match, moment).replace("%", "%%"), form)
    return plain_strftime(form, moment)


@functools.lru_cache
def is_plain(form: str) -> bool:
    return all(match[0][1:] in PLAIN for match in DIRECTIVE.finditer(form))


def expand(match: re.Match, moment: tuple) -> str:
    flags, digits, modifier, letter = match.groups()
    width = int(digits or 0)
    padding = flags.replace("^", "").replace("#", "")[-1:]
    if letter not in MODIFIED[modifier]:
        text = match[0]
    else:
        text = format_field(letter, moment)
        if letter in NUMBERS:
            return pad(int(text), *NUMBERS[letter], width, padding)
        if letter == "z":
            return text and text[0] + pad(int(text[1:]), 4, "0", width, padding)
        if letter == "P" or ("#" in flags and letter in "pZ"):
            text, flags = text.lower(), ""
        elif "#" in flags and letter in "aAbBh":
            text = text.upper()
    return (text.upper() if "^" in flags else text).rjust(width, "0" if padding == "0" else " ")


def pad(number: int, usual_width: int, usual_padding: str, width: int, padding: str) -> str:
    if padding != "-":
        width = max(width, usual_width)
    return str(number).zfill(width) if (padding or usual_padding) == "0" else str(number).rjust(width)


def format_field(letter: str, moment: tuple) -> str:
    is_dst = moment[8]
    if letter == "s":
        return str(int(time.mktime(moment)))
    if letter == "Z":
        return getattr(moment, "tm_zone", None) or ("" if is_dst < 0 else time.tzname[is_dst > 0])
    if letter == "z":
        offset = getattr(moment, "tm_gmtoff", None) or 0
        hours, minutes = divmod(abs(offset) // 60, 60)
        return "" if is_dst < 0 else f"{'-' if offset < 0 else '+'}{hours:02}{minutes:02}"
    return plain_strftime("%" + {"k": "H", "l": "I", "P": "p"}.get(letter, letter), moment)
