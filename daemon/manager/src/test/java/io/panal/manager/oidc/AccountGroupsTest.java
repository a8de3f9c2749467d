package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.IdentityProvider;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which claims count as groups. `providers.test.mjs` signs in with each product's tokens.
class AccountGroupsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            email        | {"email": "a@b", "email_verified": true}    | {}                                        | a@b
            email        | {"email": "a@b", "email_verified": "true"}  | {}                                        | a@b
            email        | {"email": "a@b", "xms_edov": true}          | {}                                        | a@b
            email        | {"email": "a@b"}                            | {"email": "a@b", "email_verified": true}  | a@b
            email        | {"email": "a@b"}                            | {"email": "c@d", "email_verified": true}  | ''
            email        | {"email": "a@b"}                            | {}                                        | ''
            email        | {"email": "a@b", "email_verified": "false"} | {}                                        | ''
            email        | {"email": "a@b", "email_verified": true}    | {"email": "a@b", "email_verified": false} | ''
            email        | {"email": ["a@b"], "email_verified": true}  | {}                                        | ''
            email        | {"email": "/a@b", "email_verified": true}   | {}                                        | ''
            email        | {"hd": "b"}                                 | {}                                        | ''
            name         | {"name": "a@b"}                             | {"email": "A@b", "email_verified": false} | ''
            phone_number | {"phone_number": "1", "xms_edov": true}     | {}                                        | ''
            phone_number | {}                  | {"phone_number": "1", "phone_number_verified": true}              | 1
            groups       | {"groups": ["ops"]}                         | {"email": "a@b", "email_verified": false} | ops
            groups       | {"_claim_names": {"groups": "src1"}}        | {"groups": ["ops"]}                       | ops
            a.roles      | {"a": {"roles": ["ops", 1]}}                | {}                                        | ops
            """)
    void anAddressIsAGroupOnlyIfItIsVerified(String claim, String idToken, String userInfo, String groups)
            throws Exception {
        assertThat(String.join(",", read(claim, idToken, userInfo).list())).isEqualTo(groups);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups | {"_claim_names": {"groups": "src1"}} | {}
            groups | {"hasgroups": true}                  | {}
            roles  | {"_claim_names": {"groups": "src1"}} | {}
            teams  | {}                                   | {"_claim_names": {"teams": "src1"}}
            """)
    void omittedGroupsAreNotTakenForNone(String claim, String idToken, String userInfo) {
        assertThatThrownBy(() -> read(claim, idToken, userInfo).list()).hasMessageContaining("too many groups");
    }

    private static AccountGroups read(String claim, String idToken, String userInfo) {
        var client = new IdentityProvider.Client("panal", "");
        return new AccountGroups(
                new IdentityProvider("https://id.test", client, List.of(), claim, List.of(), false),
                ProviderConnection.parseObject(idToken.getBytes(UTF_8)),
                ProviderConnection.parseObject(userInfo.getBytes(UTF_8)));
    }
}
