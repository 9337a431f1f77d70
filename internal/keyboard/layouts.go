package keyboard

// alphabet lists the characters of a signed ticket. British, Polish, Romanian and Brazilian layouts have them on the same keys as the US one.
const alphabet = `abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.`

// layouts lists what arrives for each character of alphabet when a US scanner types on a computer with another layout, as
// xkeyboard-config defines them.
var layouts = []string{
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZY0123456789ß?.`, // German, Austrian
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZY0123456789'?.`, // Swiss, Croatian, Slovene
	`qbcdefghijkl,noparstuvzxywQBCDEFGHIJKL?NOPARSTUVZXYWà&é"'(-è_ç)°:`, // French
	`qbcdefghijkl,noparstuvzxywQBCDEFGHIJKL?NOPARSTUVZXYWà&é"'(§è!ç)°:`, // Belgian, French on a Mac
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'?.`, // Spanish, Latin American, Italian, Portuguese
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+?.`, // Swedish, Norwegian, Danish, Finnish, Estonian
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789öÖ.`, // Icelandic
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/?.`, // Dutch; a Spanish, Italian or Nordic scanner on a US computer
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ“ąčęėįšųū„-_.`, // Lithuanian
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZYé+ěščřžýáí=%.`, // Czech
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZé+ěščřžýáí=%.`, // Czech QWERTY
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZYé+ľščťžýáí=%.`, // Slovak
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZYö123456789üÜ.`, // Hungarian
	`abcdefghıjklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789*?ç`, // Turkish Q
	`фисвуапршолдьтщзйкыегмцчняФИСВУАПРШОЛДЬТЩЗЙКЫЕГМЦЧНЯ0123456789-_ю`, // Russian
	`фисвуапршолдьтщзйкіегмцчняФИСВУАПРШОЛДЬТЩЗЙКІЕГМЦЧНЯ0123456789-_ю`, // Ukrainian
	`abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-=.`, // Japanese
	`axje.uidchtnmbrl'poygk,qf;AXJE>UIDCHTNMBRL"POYGK<QF:0123456789[{v`, // Dvorak
	`abcdefghijklmnopqrstuvwxzyABCDEFGHIJKLMNOPQRSTUVWXZY0123456789/?.`, // a German or Swiss scanner on a US computer
	`qbcdefghijkl;noparstuvzxywQBCDEFGHIJKL:NOPARSTUVZXYW)!@#$%^&*(68<`, // a French scanner on a US computer
	`qbcdefghijkl;noparstuvzxywQBCDEFGHIJKL:NOPARSTUVZXYW)!@#$%^&*(=+<`, // a Belgian scanner on a US computer
}

// shiftLocked has the layouts whose Caps Lock also shifts digits and punctuation.
var shiftLocked = []string{
	`ABCDEFGHIJKLMNOPQRSTUVWXZYabcdefghijklmnopqrstuvwxzy=!"§$%&/()?ß:`, // German
	`QBCDEFGHIJKL?NOPARSTUVZXYWqbcdefghijkl,noparstuvzxyw0123456789°)/`, // French, Belgian
}
