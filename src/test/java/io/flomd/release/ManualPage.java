package io.flomd.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TableHead;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.BulletList;
import org.commonmark.node.Code;
import org.commonmark.node.CustomBlock;
import org.commonmark.node.Emphasis;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.ListItem;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.StrongEmphasis;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/**
 * Converts a Markdown page to a manual page. The Markdown must start with the title {@code name(section)}, a
 * one-sentence description and the synopsis.
 */
final class ManualPage extends AbstractVisitor {
    private static final Parser PARSER =
            Parser.builder().extensions(List.of(TablesExtension.create())).build();
    private static final String END =
            "\n.SH SEE ALSO\nThe manual of flomd, in the folder src/docs of its source code.\n";

    private final StringBuilder out = new StringBuilder();
    private String name = "";
    private int paragraphs;
    private int codes;
    private boolean isInItem;

    private ManualPage() {}

    /** Returns the page in the format of {@code man(7)}. */
    static String of(String markdown) {
        ManualPage page = new ManualPage();
        PARSER.parse(markdown).accept(page);
        return page.out.toString().strip() + END;
    }

    @Override
    public void visit(Heading heading) {
        String title = words(heading);
        if (heading.getLevel() == 1) {
            name = title.substring(0, title.indexOf('('));
            String section = title.substring(name.length() + 1, title.length() - 1);
            out.append(".\\\" Made from the documentation by a test.\n.TH ")
                    .append(name.toUpperCase(Locale.ROOT) + " " + section + " \"\" flomd\n.SH NAME");
        } else {
            out.append(heading.getLevel() == 2 ? "\n.SH " : "\n.SS ")
                    .append(heading.getLevel() == 2 ? title.toUpperCase(Locale.ROOT) : title);
        }
    }

    @Override
    public void visit(Paragraph paragraph) {
        String text = words(paragraph);
        if (paragraphs++ == 0) {
            String what = text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1, text.length() - 1);
            out.append("\n" + name + " \\- " + what + "\n.SH SYNOPSIS");
        } else if (isInItem) {
            out.append("\n" + text);
        } else {
            out.append("\n.PP\n" + text);
        }
    }

    @Override
    public void visit(FencedCodeBlock code) {
        String lines = code.getLiteral()
                .stripTrailing()
                .lines()
                .map(line -> begun(escaped(line)))
                .reduce((before, next) -> before + "\n" + next)
                .orElse("");
        out.append("\n.PP\n.RS 4\n.EX\n" + lines + "\n.EE\n.RE");
        if (codes++ == 0) {
            out.append("\n.SH DESCRIPTION");
        }
    }

    @Override
    public void visit(BulletList list) {
        isInItem = true;
        visitChildren(list);
        isInItem = false;
    }

    @Override
    public void visit(ListItem item) {
        out.append("\n.IP \\(bu 2");
        visitChildren(item);
    }

    /** Converts each row to a term with an indented description, because a terminal is too narrow for table columns. */
    @Override
    public void visit(CustomBlock block) {
        if (block instanceof TableBlock) {
            List<String> head = cells(block.getFirstChild().getFirstChild());
            for (Node part = block.getFirstChild(); part != null; part = part.getNext()) {
                for (Node row = part.getFirstChild(); row != null; row = row.getNext()) {
                    if (!(part instanceof TableHead) && row instanceof TableRow) {
                        appendRow(head, cells(row));
                    }
                }
            }
        }
    }

    private void appendRow(List<String> head, List<String> row) {
        out.append("\n.TP\n\\fB" + plain(row.get(0)) + "\\fR");
        List<String> notes = new ArrayList<>();
        for (int i = 1; i < row.size() - 1; i++) {
            if (!row.get(i).isEmpty()) {
                notes.add(head.get(i) + ": " + row.get(i));
            }
        }
        String last = row.get(row.size() - 1);
        // If the last column holds the meaning of an option, print it first, and add the other columns in parentheses.
        if (head.get(row.size() - 1).equals("meaning")) {
            out.append("\n" + begun(last) + (notes.isEmpty() ? "" : " (" + String.join("; ", notes) + ")"));
        } else {
            notes.add(notes.isEmpty() ? last : head.get(row.size() - 1) + ": " + last);
            out.append("\n" + begun(String.join("; ", notes)));
        }
    }

    private static List<String> cells(Node row) {
        List<String> cells = new ArrayList<>();
        for (Node cell = row.getFirstChild(); cell != null; cell = cell.getNext()) {
            cells.add(words(cell));
        }
        return cells;
    }

    /**
     * Returns the text of a block. A link is reduced to its text, because the linked page is not installed with the
     * manual page.
     */
    private static String words(Node parent) {
        StringBuilder words = new StringBuilder();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNext()) {
            if (child instanceof Text text) {
                words.append(escaped(text.getLiteral()));
            } else if (child instanceof Code code) {
                words.append("\\fB" + escaped(code.getLiteral()) + "\\fR");
            } else if (child instanceof StrongEmphasis) {
                words.append("\\fB" + plain(words(child)) + "\\fR");
            } else if (child instanceof Emphasis) {
                words.append("\\fI" + plain(words(child)) + "\\fR");
            } else if (child instanceof SoftLineBreak) {
                words.append('\n');
            } else {
                words.append(words(child));
            }
        }
        return words.toString()
                .lines()
                .map(ManualPage::begun)
                .reduce((a, b) -> a + "\n" + b)
                .orElse("");
    }

    private static String plain(String text) {
        return text.replaceAll("\\\\f[BIR]", "");
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }

    /** Escapes a leading period or apostrophe, because roff would treat such a line as a formatting command. */
    private static String begun(String line) {
        return line.startsWith(".") || line.startsWith("'") ? "\\&" + line : line;
    }
}
