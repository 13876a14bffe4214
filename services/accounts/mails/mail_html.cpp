#include "services/accounts/mails/mail_html.h"

#include <utility>

#include "common/texts/html.h"

// Mail clients drop style sheets, and some support only tables for layout. So the mail is built
// from tables, and each element has an inline style.

namespace gavel::accounts {
namespace {

constexpr const char* usual_accent = "#1f4266";

std::string table_html(const std::string& attributes, const std::string& cell_attributes,
                       const std::string& content) {
    return R"(<table role="presentation" cellspacing="0" cellpadding="0" )" + attributes +
           "><tr><td " + cell_attributes + ">\n" + content + "\n</td></tr></table>\n";
}

std::string code_html(const std::string& code) {
    return table_html(R"(width="100%")",
                      R"(align="center" bgcolor="#f5f3ee" )"
                      R"(style="padding:16px 8px;font:32px monospace;letter-spacing:4px")",
                      escaped(code));
}

// A phone has room for two columns. A long word in the first one breaks, so that it cannot push the
// amount off the screen; some mail clients know only one of the two properties for that.
std::string row_html(const MailText::Part& row) {
    std::string cell =
        R"(<td style="padding:8px 0;border-bottom:1px solid #e2dfd6;vertical-align:top)";
    if (row.kind == MailText::Kind::total_row) cell += ";font-weight:bold";
    std::string label = escaped(row.label);
    if (!row.note.empty()) {
        label += R"(<div style="font-size:13px;color:#625e54">)" + escaped(row.note) + "</div>";
    }
    return "<tr>" + cell + R"(;overflow-wrap:anywhere;word-break:break-word">)" + label + "</td>" +
           cell + R"(;padding-left:12px;text-align:right;white-space:nowrap">)" +
           escaped(row.amount) + "</td></tr>\n";
}

// Rows share a table if only empty lines are between them.
std::string text_html(const MailText& text) {
    std::string html;
    std::string rows;
    const auto end_table = [&] {
        if (rows.empty()) return;
        html += R"(<table width="100%" cellspacing="0" cellpadding="0" style="margin:16px 0">)";
        html.append(std::exchange(rows, "")).append("</table>\n");
    };
    for (const MailText::Part& part : text.parts()) {
        const bool is_code = part.kind == MailText::Kind::code;
        if (!is_code && part.kind != MailText::Kind::words) {
            rows += row_html(part);
            continue;
        }
        // Titles of lots come from sellers, so a URL in a text does not become a link.
        const std::string block =
            is_code ? code_html(part.label) : paragraphs_html(part.plain, Links::as_text);
        if (!block.empty()) end_table();
        html += block;
    }
    end_table();
    return html;
}

std::string masthead_html(const Letterhead& head) {
    std::string html = R"(<p style="margin:0 0 24px;font:20px Georgia,serif">)";
    if (head.logo != nullptr) {
        html += std::string(R"(<img alt="" height="48" src="cid:)") + head.logo->content_id() +
                R"(" style="display:block;height:48px;margin-bottom:8px">)";
    }
    return html + escaped(head.house) + "</p>\n";
}

std::string qr_code_html(const Letterhead& head, const MailContent& content) {
    if (content.qr_code == nullptr) return "";
    return R"(<img width="240" height="240" style="display:block" alt=")" +
           escaped(head.say("ticket.code")) + R"(" src="cid:)" + content.qr_code->content_id() +
           "\">\n";
}

std::string button_html(const MailContent& content, const std::string& accent) {
    if (content.button.empty()) return "";
    return table_html(R"(style="margin:20px 0")", R"(bgcolor=")" + accent + '"',
                      R"(<a href=")" + escaped(content.button_url) +
                          R"(" style="display:block;padding:14px 28px;color:#ffffff;)"
                          R"(font-weight:bold;text-decoration:none">)" +
                          escaped(content.button) + "</a>");
}

std::string footer_html(const Letterhead& head, const MailContent& content) {
    std::string html;
    if (!head.reply_to.empty()) {
        html = R"(<p style="margin:32px 0 0;font-size:13px;color:#625e54">)" +
               escaped(head.say("reply.hint")) + "</p>";
    }
    if (content.unsubscribe_url.empty()) return html;
    return html + R"(<p style="margin:32px 0 0;font-size:13px"><a style="color:#625e54" href=")" +
           escaped(content.unsubscribe_url) + R"(">)" + escaped(head.say("button.unsubscribe")) +
           "</a></p>";
}

}  // namespace

std::string mail_html(const Letterhead& head, const MailContent& content) {
    const std::string accent = head.accent.empty() ? usual_accent : head.accent;
    const std::string subject = escaped(content.subject);
    const std::string letter =
        masthead_html(head) + R"(<h1 style="margin:0;font:26px/1.25 Georgia,serif">)" + subject +
        "</h1>\n" + text_html(content.text) + '\n' + qr_code_html(head, content) +
        button_html(content, accent) + text_html(content.last_words) + footer_html(head, content);
    const std::string sheet = table_html(
        R"(width="100%" style="max-width:600px;table-layout:fixed")",
        R"(align="left" bgcolor="#ffffff" style="padding:24px;border-top:6px solid )" + accent +
            R"(;color:#191813;font:16px/1.5 Helvetica,Arial,sans-serif;)"
            R"(word-wrap:break-word")",
        letter);
    return R"(<!doctype html><html lang=")" + escaped(head.language) +
           R"("><head><meta charset="utf-8">)"
           R"(<meta name="viewport" content="width=device-width, initial-scale=1"><title>)" +
           subject + "</title></head>\n" + R"(<body style="margin:0;background:#f5f3ee">)" +
           table_html(R"(width="100%")", R"(align="center" style="padding:16px 8px")", sheet) +
           "</body></html>\n";
}

}  // namespace gavel::accounts
