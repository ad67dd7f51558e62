#!/bin/sh
# Writes the archives for ../archives.rs with other people's ZIP writers and office software.
# Needs: zip, python3 with odfpy and python-docx, ruby with rubyzip, go, and LibreOffice Writer.
set -eu
out=$(cd "$(dirname "$0")" && pwd)
cd "$(mktemp -d)"
rm -f "$out"/*.zip "$out"/*.odt "$out"/*.docx

# Two submissions in Moodle's layout. The text of each link is "answer of NAME" and a newline, ten times.
python3 - <<'END'
import base64, os, zlib
for name, number in [("Ana", 11), ("Bo", 12)]:
    packed = zlib.compress(f"answer of {name}\n".encode() * 10, 9, -15)
    link = "https://example.org/#answer=" + base64.urlsafe_b64encode(packed).decode().rstrip("=")
    os.mkdir(f"{name}_{number}_assignsubmission_file")
    open(f"{name}_{number}_assignsubmission_file/link.txt", "w").write(link + "\n" * 40)
END
set -- */link.txt

zip -q -fz "$out/infozip-zip64.zip" "$@"
zip -q - "$@" | cat > "$out/infozip-streamed.zip"

python3 - "$out" "$@" <<'END' | cat > "$out/python-streamed.zip"
import sys, zipfile
def write(target):
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as archive:
        for name in sys.argv[2:]:
            with archive.open(name, "w", force_zip64=True) as entry:
                entry.write(open(name, "rb").read())
write(sys.stdout.buffer)
# With no limit left, sizes and offsets all move into the ZIP64 fields of the central directory.
zipfile.ZIP64_LIMIT = 0
write(sys.argv[1] + "/python-zip64.zip")
END

ruby -rzip -e 'Zip.write_zip64_support = true
Zip::OutputStream.open(ARGV.shift) { |zip| ARGV.each { |name| zip.put_next_entry(name); zip.write(File.read(name)) } }
' "$out/rubyzip.zip" "$@"

cat > main.go <<'END'
package main

import ("archive/zip"; "os")

func main() {
	archive := zip.NewWriter(os.Stdout)
	for _, name := range os.Args[1:] {
		entry, _ := archive.Create(name)
		data, _ := os.ReadFile(name)
		entry.Write(data)
	}
	archive.Close()
}
END
go run main.go "$@" > "$out/go.zip"

# Ana's link as a hyperlink with shortened text, and as plain text that is partly bold.
python3 - "$out" "$1" <<'END'
import sys, docx
from odf.opendocument import OpenDocumentText
from odf.text import A, P
link = open(sys.argv[2]).read().strip()
document, paragraph = OpenDocumentText(), P()
paragraph.addElement(A(href=link, text=link[:40] + "..."))
document.text.addElement(paragraph)
document.save(sys.argv[1] + "/odfpy.odt")
document = docx.Document()
paragraph = document.add_paragraph("My answer: " + link[:40])
paragraph.add_run(link[40:]).bold = True
document.add_paragraph("Regards")
document.save("bold.docx")
END
soffice --headless --convert-to odt bold.docx
mv bold.odt "$out/libreoffice.odt"
soffice --headless --convert-to docx --outdir "$out" "$out/libreoffice.odt"
