// A BLT file starts with the numbers of candidates and seats, and a 0 ends its ballots. In the comma-separated variant of
// mggg/scot-elex, the ballots end at "Candidate 1". A table with the column names 1 and 2 is neither.
function isBlt(fileName, text) {
  if (/\.blt$/i.test(fileName)) return true;
  const start = text.replace(/^(?:\s|#.*|\/\*[^*]*\*+(?:[^*/][^*]*\*+)*\/)*/, "");
  if (/^(?!1\s+2\b)\d+[ \t]+\d+[\s,]/.test(start)) return /^[ \t]*0[ \t,]*(?:#.*)?$/m.test(start);
  return /^(?!1,2\b)\d+,\d+,*\s+\d+,/.test(start) && /^"?Candidate 1"?,/m.test(start);
}
